# Posts the plan of each pull request as a comment, and checks for drift every night. It changes nothing in the service.
# To set it up, follow docs/runbooks/pull-request.md. If you do not need it, delete this file.
name: Review
on:
  pull_request:  # never use pull_request_target, because an inventory can run code
  schedule:
    - cron: "17 4 * * *"
  workflow_dispatch:
permissions: {}
defaults:
  run:
    shell: bash  # with pipefail
jobs:
  review:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:  # a pull request from a fork gets only `read` permissions, and therefore no ID token
      contents: read
      id-token: write
      pull-requests: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false

      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with:
          python-version: "3.15"

      - name: Install the collection
        env:
          SOURCE: ""  # the version that your operators use: git+<URL of egi.secrets>,<tag>
        run: |
          python3 -m venv ~/ansible
          ~/ansible/bin/pip install 'ansible-core>=2.22.1'
          ~/ansible/bin/ansible-galaxy collection install "${SOURCE:?Set it in .github/workflows/review.yml}"
          ~/ansible/bin/pip install -r ~/.ansible/collections/ansible_collections/egi/secrets/meta/requirements.txt
          echo ~/ansible/bin >> "$GITHUB_PATH"

      - name: Validate the inventory
        id: validate
        run: ansible-playbook -i inventory egi.secrets.operate.validate_inventory

      - name: Compare it with the service
        id: plan
        if: github.event_name != 'pull_request' || github.event.pull_request.head.repo.full_name == github.repository
        env:
          DRIFT: ${{ github.event_name != 'pull_request' }}
        run: |
          OIDC_ACCESS_TOKEN=$(echo "Authorization: bearer $ACTIONS_ID_TOKEN_REQUEST_TOKEN" | curl --fail --silent --show-error --header @- \
            "$ACTIONS_ID_TOKEN_REQUEST_URL&audience=egi-secrets-review" | python3 -c 'import json; print(json.load(open(0))["value"])')
          export OIDC_ACCESS_TOKEN
          ansible-playbook -i inventory egi.secrets.operate.plan_config -e as_job=true -e plan_file=plan.md -e fail_on_drift="$DRIFT"

      - name: Comment with the plan
        if: github.event_name == 'pull_request' && steps.plan.outcome == 'success'
        env:
          GH_TOKEN: ${{ github.token }}
          NUMBER: ${{ github.event.pull_request.number }}
        run: gh pr comment "$NUMBER" --body-file plan.md
