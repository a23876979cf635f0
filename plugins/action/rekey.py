"""Replace the key shares of a cluster, one step at a time."""

from typing import Any, Literal, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import CeremonyError
from ansible_collections.egi.secrets.plugins.module_utils.products import Product, product_named
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation, diff
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import (
    AutoUnsealOptions,
    ClusterOptions,
    KeyOptions,
    LoginOptions,
    OperatorOptions,
    ProductOptions,
)
from ansible_collections.egi.secrets.plugins.plugin_utils.api import session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.cluster import leadership
from ansible_collections.egi.secrets.plugins.plugin_utils.keys import (
    backup_recipients,
    bundle,
    initialise,
    node_holders,
    rekey,
    root_token,
)


class Options(ClusterOptions, KeyOptions, OperatorOptions, AutoUnsealOptions, LoginOptions, ProductOptions):
    # `begin` starts a rekey, or finds out how far an earlier one has come. `give` submits old shares. `verify` submits
    # new shares, all but the last one needed. `close` submits that one, which makes the new shares valid.
    # `check` is optional, and changes and returns nothing. It fails if a rekey is needed but `safe_nodes` is empty.
    step: Literal["check", "begin", "give", "verify", "close"]
    key_min_days: float = option(variable="vault_cluster_key_min_days", default=90.0)
    # Raft node ids of the nodes whose server has initialised the cluster or was started with its data. Another one may
    # not store the new threshold. The step `begin` makes one of them active, and shares are sent only to them.
    # The entry point `rekey-step` of the role `vault_cluster` finds them.
    safe_nodes: list[str]
    anew: bool = False  # Generate new shares even if the bundle matches the declaration.
    quiet: bool = False  # Do not print the messages.


class ActionModule(Operation[Options]):
    """Replace the key shares of a cluster, one step at a time.

    If `operators`, their keys or `threshold` differ from the unseal bundle, the server generates new shares, encrypts them
    to the operators, and verifies them. The old shares stay valid until the last step. It submits the shares that the
    keyrings can decrypt, but only to a rekey that this module started. Any other rekey is cancelled and reported. It does
    not fail if more shares are needed. `messages` says how many are missing and who holds them. Store the returned bundle on
    every node after each step. A step that is out of order does nothing. It fails if the cluster does not store the new
    threshold and number of shares. You must store `bundle` on every node even then. With `auto_unseal`, each node gets a
    threshold of shares, encrypted to the key that the role `auto_unseal` has read from the node.
    """

    @override
    def operate(self, options: Options) -> dict[str, Any]:
        hosts = self.hosts() if options.auto_unseal else []
        public = {str(host["vault_node_id"]): str(host.get("auto_unseal_public_key", "")) for host in hosts}
        public = {name: public[name] for name in node_holders.declared(public)}
        if options.step == "check":
            if options.safe_nodes == [] and not self.check_mode and _needs_new_rekey(options, tuple(public)):
                apis = options.connect()
                raise _restart_needed_error(product_named(options.product), _next_leader(options, active_node(apis)[0]))
            return {"changed": False}
        keys_missing = self.check_mode and not all(public.values())  # check mode does not create the auto-unseal keys
        request = rekey.Request(
            options.share_holders(),
            options.threshold,
            options.key_min_days,
            options.bundle_file,
            options.gnupg_homes,
            options.anew,
            node_holders.load({} if keys_missing else public, options.threshold, risk_accepted=options.risk_accepted),
            options.safe_nodes,
            backup_recipients.after_rekey(self._backup_recipients()),
        )
        product, apis = product_named(options.product), options.connect()
        try:
            outcome = rekey.run(options.login, product, apis, request, options.step, check_mode=self.check_mode)
        except rekey.UnsafeLeaderError:
            if options.step != "begin":
                raise
            moved = _move_leadership(options, product, apis)
            outcome = rekey.run(options.login, product, apis, request, "begin", check_mode=False)
            outcome.changed, outcome.messages = True, [moved, *outcome.messages]
        if outcome.cancelled:
            self.warn(outcome.cancelled)
        if keys_missing:
            outcome.changed, outcome.messages = (
                True,
                ["The nodes would get auto-unseal keys, and new shares would be generated."],
            )
        if not options.quiet:
            terminal.conclude("\n".join(outcome.messages))
        return ({"failed": True, "msg": outcome.problem} if outcome.problem else {}) | {
            "changed": outcome.changed,
            "bundle": outcome.bundle.render(),
            "bundle_id": outcome.bundle.bundle_id,
            "retired": outcome.retired.render() if outcome.retired else "",
            "root_token": root_token.state(outcome.bundle),
            "replaces_keys": outcome.replaces_keys or keys_missing,
            "finished": options.step == "close" and outcome.bundle.pending is None and bool(outcome.bundle.replaces),
            "messages": outcome.messages,
            "diff": diff(outcome.before.summary(), outcome.bundle.summary(), options.bundle_file),
        }

    def _backup_recipients(self) -> dict[str, Any]:
        """Return each node's result of drop_recipients, which the playbook runs before the steps."""
        hostvars = self.variables["hostvars"]
        return {name: hostvars[name].get("__backup_recipients") for name in self.variables["groups"]["vault"]}


def _needs_new_rekey(options: Options, nodes: tuple[str, ...]) -> bool:
    """Return True if a new rekey definitely has to be started. This check does not need the nodes' auto-unseal keys."""
    current = bundle.require(options.bundle_file)
    plan = initialise.Plan(current.cluster_name, options.share_holders(), options.threshold, "", nodes)
    return current.pending is None and bool(options.anew or initialise.compare_with_inventory(current, plan))


def _move_leadership(options: Options, product: Product, apis: list[Api]) -> str:
    """Move the leadership to one of `safe_nodes`, which are known to store a new threshold. Return a message.

    If that fails, raise an error that tells the operator which node to restart.
    """
    *earlier, leader = leadership.move_to(options.login, apis, options.safe_nodes)
    if leader in options.safe_nodes:
        return f"{leader} was made active for the rekey, because it was started with the cluster's data."
    if earlier:
        # The leadership only alternates between the last two leaders, so ask to restart the one that is now a standby.
        raise _restart_needed_error(product, earlier[-1])
    raise _restart_needed_error(product, _next_leader(options, next(api for api in apis if api.node.name == leader)))


def _next_leader(options: Options, leader: Api) -> str:
    with session.as_operator(options.login, leader) as server:
        return leadership.successor(server)


def _restart_needed_error(product: Product, node: str) -> CeremonyError:
    return CeremonyError(
        "A rekey needs an active node that has initialised the cluster or was started with its data. Another one may not "
        "store the new threshold. No such node could be made active, and no share was sent. Check the members with "
        f"egi.secrets.operate.show_status, run `systemctl restart {product.unit}` on {node}, unseal it with "
        f"egi.secrets.operate.unseal, and run {rekey.PLAYBOOK} again."
    )
