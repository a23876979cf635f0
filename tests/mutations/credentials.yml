# Faults in the choice between a user's credentials.
- fault: A command changes another user's folder without a warning
  promise: docs/client.md, "it prints a warning before it changes anything"
  file: files/client/egi_secrets_client/base/unused_credentials.py
  old: 'if cached.subject.lower() not in seen:'
  new: 'if False:'
  test: tests/integration/fedcloud_client/test_unused_credentials.py::test_cached_token_of_another_user
- fault: secrets-for-vm sends the token of oidc-agent to another service
  promise: docs/vm-secrets.md, "no token is sent to the wrong service"
  file: files/delivery/secrets-for-vm
  old: 'if not login and is_same_service and not vo:'
  new: 'if not login and not vo:'
  test: tests/integration/fedcloud_client/test_logins.py::test_secrets_for_vm_asks_the_agent_only_for_the_service_of_fedcloud
