---
argument_specs:
  main:
    short_description: Makes delegated tasks connect to their target
    description:
      - In a delegated task, C(inventory_hostname) is the delegating host. If C(ansible_host) is derived from that variable, the task
        would connect to the delegating host instead of its target. Other roles import this role to prevent that.
    options:
      delegation_targets:
        type: list
        elements: str
        required: true
        description: Hosts of the inventory to which tasks will be delegated.
