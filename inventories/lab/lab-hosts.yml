# What the lab adds to the example's hosts.yml: Check-in, DNS and users' VMs. `make lab` creates them as containers on this machine.
all:
  children:
    lab:  # optional.yml sees the variables of `all` only through this line
    left_out:  # hosts that create.yml does not create
lab:
  hosts:
    # optional.yml puts these two into their groups.
    monitor:  # Prometheus, with the alerts and a status page
    names-iisas:  # Dynamic DNS for users
  children:
    vault:
    spare:
    # Test identity provider in place of EGI Check-in.
    identity_provider:
      hosts:
        checkin:
    # VMs of users with the EGI client.
    clients:
      hosts:
        vm:
    # VMs of users without credentials. Jobs there get at most the token of a locker.
    jobs:
      hosts:
        vm-job:
    # DNS servers of the generic names: the primary at IISAS, a secondary at IFCA.
    dns:
      hosts:
        ns-iisas:
        ns-ifca:
    # DynDNS server, which the checkers use to move names.
    dyndns:
      hosts:
        dyndns-iisas:
