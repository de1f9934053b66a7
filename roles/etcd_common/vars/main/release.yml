---
# Where the release archive is on a host while it is unpacked. The directory exists everywhere, and only root can write to it.
_etcd_archive_copy: /var/cache/.quorum-release-etcd.tar.gz  # noqa: var-naming[no-role-prefix]

# The release to install, and whether it becomes the current one. Role etcd_upgrade has its own values for both.
_etcd_release_version: "{{ _etcd_parsed_version }}"  # noqa: var-naming[no-role-prefix]
_etcd_release_state: present  # noqa: var-naming[no-role-prefix]

# Its archive on the controller, and the URL to fetch it from, which may be empty.
_etcd_archive:  # noqa: var-naming[no-role-prefix]
  path: "{{ _etcd_member.archive.path | replace('{version}', _etcd_release_version) }}"
  url: "{{ _etcd_member.archive.url | default('', true) | replace('{version}', _etcd_release_version) }}"
  checksums: "{{ _etcd_member.archive.checksums | default('', true) | replace('{version}', _etcd_release_version) }}"
  sha256: "{{ _etcd_member.archive.sha256 | default('') }}"

# Pigsty's variable with the proxies for downloads.
_etcd_proxy_env: "{{ proxy_env if proxy_env | default(none) is mapping else {} }}"  # noqa: var-naming[no-role-prefix]
