// Holds the namespaces of a pod. As process 1, it ends on SIGTERM only if it waits for that signal.
#include <signal.h>

int main(void) {
    sigset_t ending;
    int received;
    sigemptyset(&ending);
    sigaddset(&ending, SIGTERM);
    sigprocmask(SIG_BLOCK, &ending, 0);
    return sigwait(&ending, &received);
}
