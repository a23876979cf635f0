---
argument_specs:
  main:
    short_description: Initialises the Raft cluster, joins and unseals its members, and verifies them
    description:
      - Initialises the cluster with the operators' PGP keys, and writes the unseal bundle to the controller and to every node. The role
        then submits the unseal key shares that the operator's keyrings can decrypt, and verifies that all members are healthy voters.
      - If more shares are needed, the run ends without an error and says who must run the playbook next.
    options: &cluster_options
      vault_cluster_name:
        type: str
        required: true
        description: Name of the cluster, which appears in the unseal bundle and in the server's status.
      vault_cluster_hosts:
        type: list
        elements: str
        description: >-
          Inventory names of the cluster members. The default is the group C(vault). While members are being replaced, the list contains
          the hosts of the current step.
      vault_cluster_ca_file:
        type: path
        required: true
        description: PEM file on the controller with the CA certificate of the nodes.
      vault_cluster_bundle_file:
        type: path
        required: true
        description: Path of the unseal bundle on the controller. All secrets in the bundle are encrypted with PGP.
      vault_cluster_operators:
        type: list
        elements: dict
        required: true
        description: The operators who hold unseal key shares (the share-holders).
        options:
          name:
            type: str
            required: true
            description: Name that identifies the operator in messages and in the unseal bundle.
          pgp_key_file:
            type: path
            required: true
            description: File on the controller with the operator's PGP public key.
          shares:
            type: int
            default: 1
            description: Number of shares that this operator holds.
      vault_cluster_threshold:
        type: int
        default: 2
        description: Number of shares that are required to unseal a node.
      vault_cluster_root_token_operator:
        type: str
        required: true
        description: Name of the operator to whose PGP key the first root token is encrypted.
      vault_cluster_gnupg_homes:
        type: list
        elements: str
        default: [""]
        description: >-
          GnuPG home directories that contain the operators' secret keys. An empty string selects the current user's directory
          (C(GNUPGHOME)), with its agent and smart card. Add more directories to use the keys of several operators on one controller.
      vault_cluster_key_min_days:
        type: int
        default: 90
        description: Minimum number of days for which an operator's PGP key must still be valid.
      vault_cluster_max_clock_offset:
        type: float
        default: 1.0
        description: Maximum difference in seconds between the clocks of two members.
      vault_cluster_ignore_clocks:
        type: bool
        default: false
        description: >-
          Whether to unseal a node even if its clock is more than an hour ahead of all others. Set this for one run only, with C(-e). If
          you set it in the inventory, it also applies to auto-unseal.
      vault_cluster_allow_abandoned_data:
        type: bool
        default: false
        description: >-
          Whether to unseal a node even if it has the data of a restore that other members have abandoned. Set this for one run only,
          with C(-e).
      vault_cluster_request_timeout:
        type: float
        default: 5.0
        description: Seconds to wait for a node to respond to a request.
      vault_cluster_join_timeout:
        type: int
        default: 900
        description: >-
          Seconds to wait for a node to join the cluster, and then for the transfer of the data.
          The default fits 100,000 users at 20 Mbit/s.
      vault_cluster_voter_timeout:
        type: int
        default: 300
        description: >-
          Seconds to wait until every member is a voter. Autopilot needs ten seconds to promote a member. If a member does not serve
          requests, the wait is limited to one minute.
      vault_cluster_tolerance:
        type: int
        default: 1
        description: >-
          Failure tolerance that is required before a node is restarted: the number of members that the cluster must be able to lose. If
          0, a restart can cause an outage.
      vault_cluster_status_file:
        type: path
        description: >-
          File on the controller that C(show_status) writes with C(-e output=json). The default is the value of C(-e output_file=…), or
          else C(status.json) in the directory of the unseal bundle.
  preflight:
    short_description: Checks the operators, their PGP keys, the threshold and the files on the controller
    description: It changes nothing, and does not need a running node.
    options: *cluster_options
  unseal:
    short_description: Submits the operator's shares to sealed nodes, and verifies the members
    description: Used by C(egi.secrets.operate.unseal), for example after a reboot.
    options: *cluster_options
  revoke-root:
    short_description: Revokes the first root token
    description: Used by C(egi.secrets.operate.revoke_root).
    options: *cluster_options
  start-root-attempt:
    short_description: Starts or continues the generation of a root token from a threshold of shares
    description:
      - Used by C(egi.secrets.operate.generate_root). It connects to the Unix socket of the active node.
      - If more shares are needed, the run ends without an error and says who must run the playbook next.
    options: &root_options
      <<: *cluster_options
      vault_cluster_root_for:
        type: str
        default: ""
        description: >-
          Name of the operator who receives the generated root token. This operator must hold a share, and must submit it last.
      vault_cluster_root_token_ttl:
        type: int
        default: 1800
        description: Lifetime of a generated root token in seconds.
      vault_cluster_root_token_file:
        type: path
        description: >-
          File on the controller for the encrypted root token. The default is C(root-token.asc) in the directory of the unseal bundle.
  discard-root:
    short_description: Cancels the generation of a root token, and removes the records of a revoked root token
    description: Used by C(egi.secrets.operate.discard_root).
    options: *root_options
  compare-bundles:
    short_description: Copies the newest unseal bundle to the controller and to every node
    options: *cluster_options
  lock:
    short_description: Acquires or renews the lock that a run holds while it changes the service
    description: It fails if another run holds the lock, or has acquired it in the meantime. The error message identifies that run.
    options:
      vault_cluster_lock_lease:
        type: int
        default: 600
        description: Seconds after which the lock expires unless it is renewed.
      vault_cluster_lock_required:
        type: bool
        default: true
        description: >-
          Whether to fail if the lock cannot be acquired because the operator is not logged in or no node is active. If another run
          holds the lock, the run always fails.
      vault_cluster_lock_take_over:
        type: str
        description: >-
          Label of a lock to take over from a run that has died. The error message about the lock shows the label. The default is the
          value of C(-e take_over=…).
  require-all-members:
    short_description: Fails if a member is missing, and validates the variables of the following steps
    options: *cluster_options
  rekey-step:
    short_description: Runs one step of a rekey with the operator's shares
    description: Used by C(egi.secrets.operate.rekey). The options of C(main) apply here too.
    options:
      vault_cluster_rekey_anew:
        type: bool
        default: false
        description: >-
          Whether a rekey generates new shares even if the operators, their keys and the threshold already match the inventory.
      vault_cluster_rekey_backup:
        type: bool
        default: true
        description: Whether a rekey requires a new verified backup, if the nodes take backups.
  rotate-encryption-key:
    short_description: Rotates the encryption key, so that new data is encrypted with a new key
    description: Used by C(egi.secrets.operate.rotate_encryption_key).
  snapshot:
    short_description: Stores a snapshot on the controller, and tests it by restoring it to a temporary server there
    options:
      vault_cluster_proof_binary:
        type: path
        required: true
        description: Server binary on the controller that is used for the test restore of a snapshot.
      vault_cluster_snapshot_label: {type: str, required: true, description: Prefix of the snapshot's file name.}
      vault_cluster_snapshot_dir:
        type: path
        description: Directory for snapshots on the controller. The default is C(snapshots/) in the directory of the unseal bundle.
      vault_cluster_snapshots_kept:
        type: int
        default: 10
        description: Number of snapshots to keep for each label.
