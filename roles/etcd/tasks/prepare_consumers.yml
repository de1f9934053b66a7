---
# If one of them cannot get its login, no host goes on to enable authentication.
- name: Give applications their logins
  any_errors_fatal: true
  block:
    - name: Refresh the applications
      ansible.builtin.import_tasks: refresh_consumers.yml
