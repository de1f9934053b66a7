---
# An install from the git URL of this repository, so of its last commit: read-only, and outside the checkout. The first task builds the
# executable, while no cluster runs yet.
scenario:
  name: from_git
  test_sequence: [converge, destroy]
