- name: Create the CA on the controller, unless it exists
  quorum.etcd.etcd_cert:
    state: authority
    ca_dirs: ["{{ inventory_dir }}/files/pki/ca"]
  delegate_to: localhost
  connection: local
  become: false
  run_once: true
  register: ca

- name: Create a key and a signing request for a client on the host
  quorum.etcd.etcd_cert:
    state: requested
    usage: client
    common_name: monitoring
    subject_alt_names: ["{{ inventory_hostname }}"]
    key_file: /etc/etcd-client/client.key
    cert_file: /etc/etcd-client/client.crt
    ca_file: /etc/etcd-client/ca.crt
    create_directory: true
    ca_certificate: "{{ ca.authorities[inventory_dir ~ '/files/pki/ca'].certificate }}"
  register: request

- name: Sign the certificate on the controller
  quorum.etcd.etcd_cert:
    state: signed
    ca_dir: "{{ inventory_dir }}/files/pki/ca"
    csr: "{{ request.csr }}"
    usage: client
    common_name: monitoring
    subject_alt_names: ["{{ inventory_hostname }}"]
  delegate_to: localhost
  connection: local
  become: false
  when: "'certificate' in request.needed"
  register: signed

- name: Install key, certificate and CA on the host
  quorum.etcd.etcd_cert:
    state: present
    usage: client
    key_file: /etc/etcd-client/client.key
    cert_file: /etc/etcd-client/client.crt
    ca_file: /etc/etcd-client/ca.crt
    certificate: "{{ signed.certificate | default(omit) }}"
    ca_certificate: "{{ ca.authorities[inventory_dir ~ '/files/pki/ca'].certificate }}"
  when: request.needed | length > 0
