---
# Only this unit is installed, because real failover checkers would need three more hosts for DNS.
- name: Install the unit with which a checker stops its server
  hosts: vault
  gather_facts: false
  become: true
  tasks:
    - name: Write the unit  # it includes templates/sandbox.j2
      ansible.builtin.template:
        src: "{{ ansible_config_file | dirname }}/roles/endpoint_failover/templates/endpoint-failover-fence.service.j2"
        dest: /etc/systemd/system/endpoint-failover-fence.service
        mode: "0644"
