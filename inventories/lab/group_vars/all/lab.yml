# Settings of the lab. For a second lab on the same machine, set another LAB_NAME and LAB_SUBNET.
# Molecule scenarios use the name `scenario`, which has its own subnet.
lab_name: "{{ lookup('ansible.builtin.env', 'LAB_NAME', default='lab') }}"
# The first three octets.
lab_subnet: "{{ lookup('ansible.builtin.env', 'LAB_SUBNET', default='10.213.20' if lab_name == 'scenario' else '10.213.10') }}"
lab_resource: "egi-secrets-{{ lab_name }}"  # name of the network, and prefix of container names
lab_checkout: "{{ lookup('ansible.builtin.config', 'CONFIG_FILE') | dirname }}"
lab_state_dir: "{{ lab_checkout }}/.lab/{{ lab_name }}"  # CA, SSH and PGP keys; 0700, ignored by git
lab_cache_dir: "{{ lab_checkout }}/.cache/lab"  # host images; kept between labs
lab_vault_password: "{{ lookup('ansible.builtin.file', lab_state_dir ~ '/vault-password') }}"  # only to encrypt new secrets
lab_only_core: "{{ (lab_state_dir ~ '/only-core') is file }}"  # `make lab` creates the file, and `make lab-full` removes it
lab_zone: lab.test
lab_operators: [alice, bob, carol]

# LAB_DELAY=1 puts each site behind a slow link. A round trip between two sites takes twice the sum of their delays.
lab_delay: "{{ lookup('ansible.builtin.env', 'LAB_DELAY') not in ['', '0'] }}"
lab_site_delays: {iisas: 6, infn: 8, ifca: 16}  # ms in each direction, for the hosts whose name ends with the site
lab_site_loss: 0.1  # percent of the packets on each link

lab_image: localhost/egi-secrets-host
lab_image_recipe: "{{ lookup('ansible.builtin.pipe', lab_checkout ~ '/playbooks/lab/files/build-host-image --recipe') }}"
lab_image_releases: "{{ groups['lab'] | map('extract', hostvars, 'lab_release') | unique | sort }}"
lab_inotify_instances: 1024
lab_become: "{{ lookup('ansible.builtin.pipe', 'id -u') != '0' }}"  # podman runs as root, since systemd does
lab_environment:
  CONTAINERS_CONF: "{{ lab_state_dir }}/containers.conf"
  LAB_NO_FSYNC: "{{ lookup('ansible.builtin.env', 'LAB_NO_FSYNC') }}"  # these two for the hosts of scenarios
  LAB_CACHE_BYTECODE: "{{ lookup('ansible.builtin.env', 'LAB_CACHE_BYTECODE') }}"
