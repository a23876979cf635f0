requires_ansible: ">=2.22.1"
