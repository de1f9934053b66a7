---
# Derived variables, not to be set.

# What the written inventory repeats. Passwords are not among them.
_etcd_adopt_connection_variables:
  - ansible_connection
  - ansible_host
  - ansible_port
  - ansible_user
  - ansible_become_method
  - ansible_private_key_file
  - ansible_ssh_private_key_file
  - ansible_ssh_common_args
  - ansible_ssh_extra_args
