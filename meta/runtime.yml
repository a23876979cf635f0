requires_ansible: ">=2.19.0"
# The names of the release 3a9f7d2: docs/upgrading.md. plugins/plugin_utils/old_names.py translates their options.
plugin_routing:
  modules: &renamed
    vault_clocks: {redirect: egi.secrets.clocks}
    vault_cluster_gate: {redirect: egi.secrets.wait_until_healthy}
    vault_cluster_init: {redirect: egi.secrets.initialise}
    vault_cluster_member: {redirect: egi.secrets.member_state}
    vault_cluster_preflight: {redirect: egi.secrets.preflight}
    vault_cluster_rekey: {redirect: egi.secrets.rekey}
    vault_cluster_revoke_root: {redirect: egi.secrets.revoke_root}
    vault_cluster_unseal: {redirect: egi.secrets.unseal}
    vault_release: {redirect: egi.secrets.release}
    vault_root_token: {redirect: egi.secrets.root_token}
    vault_rotate_key: {redirect: egi.secrets.rotate_encryption_key}
    vault_run_lock: {redirect: egi.secrets.run_lock}
    vault_service_identity: {redirect: egi.secrets.service_identity}
    vault_site_hold: {redirect: egi.secrets.site_hold}
    vault_snapshot: {redirect: egi.secrets.snapshot}
    vault_step_down: {redirect: egi.secrets.step_down}
  action: *renamed
