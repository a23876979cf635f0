# The lab: three sites, a test identity provider and users' VMs, as containers on this machine. `make lab` creates the hosts in this
# file.
all:
  children:
    lab:
      hosts:
        names-iisas:  # Dynamic DNS for users; optional.yml puts it into its group
      children:
        # Members of this group are the members of the Raft cluster.
        vault:
          hosts:
            vault-iisas:
            vault-infn:
            vault-ifca:
        # Test identity provider in place of EGI Check-in.
        identity_provider:
          hosts:
            checkin:
        # Hosts that are not members. The lab creates them only if LAB_HOSTS contains them.
        spare:
          hosts:
            vault-cesnet:
            vault-lip:
        # Hosts that only store backups, beside the members.
        backup:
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
        # Prometheus, with the alerts and a status page.
        monitoring:
          hosts:
            monitor:
