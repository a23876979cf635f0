---
# The recipes that no test takes from the manual: reason, page, and words that select the code block.

Cannot run here, because it needs a cloud or a service that the lab does not have:
  docs/other-tools.md: [secretRef]  # Kubernetes with External Secrets
  docs/playbooks.md: [uv python install]  # downloads Python from GitHub
  docs/vm-secrets.md: [openstack server create, openstack_compute_instance_v2]
Not for a test, because it starts the test suite, a benchmark or the lab itself:
  README.md: [make test]
  docs/compatibility.md: [make test-server]
  docs/measurements.md: [bench/scale.py, bench.features, bench/failover.py]
