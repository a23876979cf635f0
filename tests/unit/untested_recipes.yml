---
# The recipes that no test takes from the manual: reason, page, and words that select the code block.

Cannot run here, because it needs a cloud or a service that the lab does not have:
  docs/other-tools.md: [secretRef]  # Kubernetes with External Secrets
  docs/vm-secrets.md: [openstack server create, openstack_compute_instance_v2, contextualize]
Not for a test, because it starts the test suite, a benchmark or the lab itself:
  README.md: [make test, make lab]
  docs/capacity.md: [bench/scale.py]
  docs/compatibility.md: [make test-server]
  docs/lab.md: [make lab-full]
  docs/measurements.md: [make bench, bench.features, bench/failover.py]

No test yet. It could run in a scenario, on a host of the lab:
  docs/acme.md: [renew --now, revoke --certificate]
  docs/audit.md: [sha256sum]
  docs/auto-unseal.md: [auto-unseal status]
  docs/dns.md: [dig +noall, curl --cacert]
  docs/failover.md: [sudo endpoint-failover status, NOPASSWD, ss --kill]
  docs/lab.md: [delay-sites]
  docs/migration.md: [secrets-migration key]
  docs/orchestrators.md: [podman run --interactive, --owner 999, LoadCredential, ssh my-host]
  docs/playbooks.md: [apt install]
  docs/prometheus.md: [ssh -L]
  docs/runbooks/damaged-node.md: [findmnt]
  docs/runbooks/full-disk.md: [df -h, apt-get clean, df -i, logrotate.timer, grep -i audit]
  docs/runbooks/hijacked-name.md: [dig +short]
  docs/runbooks/install-client.md: [fedcloudclient_mend]
  docs/runbooks/logins-fail.md: [getent, systemctl restart openbao, sudo secrets-users-path]
  docs/runbooks/stolen-disk.md: [auto-unseal-tang]
  docs/runbooks/user-dns.md: [user-dns repair]
  docs/runbooks/wrong-clock.md: [timedatectl]
  docs/vm-secrets.md: [Requires=, journalctl]
No test yet. It could run with a program that the tests do not use now:
  docs/other-tools.md: [skip_child_token]
  docs/probe.md: [define command]
  docs/teams.md: [rpmsign, debsign]
No test yet. It could run with the programs that the tests use:
  README.md: [operate.show_status, pipx install]
  docs/client-failover.md: [EGI_SECRETS_NODES=]
  docs/client-guide.md: [pipx install]
  docs/client.md: [pipx install, callbackmode=device]
  docs/demo.md: [make demo]
  docs/key-ceremony.md: [git rev-parse]
  docs/orchestrators.md: [$ set -a]
  docs/plugins.md: [ansible-doc]
  docs/prometheus.md: [honor_labels, "routes:", secrets-release]
  docs/runbooks/checkouts.md: [git pull]
  docs/vm-secrets.md: [--wait]
