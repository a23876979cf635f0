---
argument_specs:
  main:
    short_description: Makes delegated tasks connect to their target
    description:
      - In a delegated task, C(inventory_hostname) is the host that delegates. An C(ansible_host) that is derived from it would connect
        to that host. Other roles use this one before they delegate.
    options:
      delegation_targets:
        type: list
        elements: str
        required: true
        description: Hosts of the inventory to which tasks will be delegated.
