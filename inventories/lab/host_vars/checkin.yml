# The test identity provider, which playbooks/lab/checkin.yml installs here.
lab_address: 30  # last octet
lab_release: bookworm

checkin_issuer: "https://{{ inventory_hostname }}.{{ lab_zone }}/auth/realms/egi"
checkin_access_token_lifetime: 3600  # seconds
checkin_entitlements_in_tokens_of: [entitlements-in-token]  # other clients get them only from userinfo, as at EGI
# As in OpenID Connect Dynamic Client Registration 1.0, section 2.
checkin_clients:
  # Client of EGI's command line. The port of http://localhost is ignored. oidc-agent 4 and 5 use paths with and without a slash,
  # and their own scheme.
  - client_id: fedcloud-cli
    application_type: native
    token_endpoint_auth_method: none
    grant_types: &command_line_grants [authorization_code, refresh_token, "urn:ietf:params:oauth:grant-type:device_code"]
    redirect_uris: &command_line_redirects
      - http://localhost
      - http://localhost/
      - http://localhost/callback
      - edu.kit.data.oidc-agent:/redirect
  # Client of this service, for its web UI and the login of VO members.
  - client_id: vault-web
    application_type: web
    token_endpoint_auth_method: client_secret_basic
    client_secret: "{{ (checkin_credentials.stdout | from_json).web_client_secret_sha256 }}"  # a digest; see server.mjs
    grant_types: [authorization_code, "urn:ietf:params:oauth:grant-type:device_code"]
    # The spare hosts are registered in advance, because they can become nodes.
    redirect_uris: "{{ (groups['vault'] + groups['spare']) | map('extract', hostvars) | egi.secrets.web_redirect_uris }}"
  # Stands for other issuers than EGI's, whose access tokens have the entitlements.
  - client_id: entitlements-in-token
    application_type: native
    token_endpoint_auth_method: none
    grant_types: *command_line_grants
    redirect_uris: *command_line_redirects
  # Client of another service in the same federation. Its tokens must be refused.
  - client_id: other-service
    application_type: native
    token_endpoint_auth_method: none
    grant_types: *command_line_grants
    redirect_uris: *command_line_redirects
  # A portal, which acts for the people who sign in there.
  - client_id: portal
    application_type: native
    token_endpoint_auth_method: none
    grant_types: *command_line_grants
    redirect_uris: *command_line_redirects
  # A service account. Its secret is also in testkit/lab/checkin.py.
  - client_id: pipeline
    token_endpoint_auth_method: client_secret_post
    client_secret: "{{ 'pipeline at the lab' | hash('sha256') }}"
    grant_types: [client_credentials]
    response_types: []
    redirect_uris: []
checkin_user_dns_client:
  client_id: user-dns
  application_type: web
  token_endpoint_auth_method: client_secret_basic
  client_secret: "{{ lab_user_web_secret | hash('sha256') }}"
  grant_types: [authorization_code]
  redirect_uris: ["https://{{ lab_user_hosts | first }}.{{ lab_zone }}/complete/egi-checkin/"]

checkin_build_runtime: "{{ ansible_config_file | dirname }}/playbooks/lab/files/checkin/build-runtime"
checkin_runtime_recipe: "{{ lookup('ansible.builtin.pipe', checkin_build_runtime ~ ' --recipe') }}"
checkin_runtime_tarball: "{{ lab_cache_dir }}/checkin-{{ checkin_runtime_recipe }}.tar"
checkin_runtime_dir: "/opt/checkin/runtime-{{ checkin_runtime_recipe }}"
