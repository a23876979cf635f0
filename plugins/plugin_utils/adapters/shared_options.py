"""The options that several operations share. Every operation loads this file, so its slow imports are lazy."""

from collections.abc import Iterable, Mapping
from typing import Any, Literal, TypedDict, override

from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import BaseOptions, PathStr, option, supplied
from ansible_collections.egi.secrets.plugins.plugin_utils.api.operator_login import Login
from ansible_collections.egi.secrets.plugins.plugin_utils.api.transport import Node
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.api.api import Api, connect
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.keys.bundle import Bundle, parse, require
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.keys.initialise import Plan
lazy from ansible_collections.egi.secrets.plugins.plugin_utils.keys.preflight import Operator

type ProductName = Literal["openbao", "vault"]


class NodeFields(TypedDict):
    """The fields of a `Node`, not yet checked. Unlike a `Node`, they can be part of a task's result."""

    name: str
    url: str
    connect_address: str
    lost: bool


def connect_to(nodes: Iterable[NodeFields], ca_file: str, timeout: float) -> list[Api]:
    """Return an `Api` for each node. Sends nothing yet.

    Raises:
        SecretsError: the data of a node is not valid, or the CA file cannot be read.
    """
    return connect([Node(**node) for node in nodes], ca_file, timeout)


class ClusterOptions(BaseOptions):
    """How to reach the members."""

    # Inventory names. The default is the group vault.
    members: list[str] | None = option(variable="vault_cluster_hosts", default=None)
    ca_file: PathStr = option(variable="vault_cluster_ca_file")
    # Seconds for connecting, and for each response.
    timeout: float = option(variable="vault_cluster_request_timeout", default=5.0)
    nodes: list[NodeFields] = supplied()  # those of `members`

    def connect(self) -> list[Api]:
        """Return an `Api` for each member. See `connect_to`."""
        return connect_to(self.nodes, self.ca_file, self.timeout)


class LoginOptions(BaseOptions):
    """The operator's login. Its credentials come only from the environment."""

    login_role: str = "operator"
    login: Login = supplied()


class ProductOptions(BaseOptions):
    """The server's product."""

    product: ProductName = option(variable="vault_product")


class GnupgOptions(BaseOptions):
    """The operator's keyrings."""

    # An empty string selects the current user's GnuPG home, with its agent and smart cards.
    gnupg_homes: list[str] = option(variable="vault_cluster_gnupg_homes", default=[""])


class KeyOptions(GnupgOptions):
    """The controller's unseal bundle, and the keyrings that decrypt its shares."""

    bundle_file: PathStr = option(variable="vault_cluster_bundle_file")

    def read_bundle(self, variables: Mapping[str, Any]) -> Bundle:
        """Return the bundle that a run uses: an unproven one, or else the controller's file.

        Raises:
            BundleError: there is none, or it is damaged.
        """
        text = unproven_bundle(variables)
        return parse(text, "on the nodes") if text else require(self.bundle_file)


class BundleOptions(KeyOptions):
    """Also the bundle that `initialise` has returned. It is used in check mode, where `bundle_file` is not written."""

    bundle: str = ""

    @override
    def read_bundle(self, variables: Mapping[str, Any], *, prefer_option: bool = False) -> Bundle:
        return parse(self.bundle, "on the nodes") if prefer_option and self.bundle else super().read_bundle(variables)


def unproven_bundle(variables: Mapping[str, Any]) -> str:
    """Return the text of the bundle that this run has selected, if no server has accepted its keys yet; otherwise nothing.

    The controller's file may then have other keys.
    """
    compared = variables.get("vault_cluster_init", {})
    return str(compared["bundle"]) if compared.get("unproven") else ""


class ShareHolder(BaseOptions):
    """An entry of vault_cluster_operators."""

    name: str
    pgp_key_file: PathStr
    shares: int = 1


class OperatorOptions(BaseOptions):
    """Who holds shares, and how many of them unseal a node."""

    operators: list[ShareHolder] = option(variable="vault_cluster_operators")
    threshold: int = option(variable="vault_cluster_threshold")

    def share_holders(self) -> list[Operator]:
        """Return `operators` as the key ceremony takes them."""
        return [Operator(holder.name, holder.pgp_key_file, holder.shares) for holder in self.operators]


class CeremonyOptions(OperatorOptions):
    """The keys of a new cluster."""

    cluster_name: str
    root_token_operator: str

    def plan(self, nodes: tuple[str, ...] = ()) -> Plan:
        """Return who gets the shares and the root token. `nodes` hold shares too."""
        return Plan(self.cluster_name, self.share_holders(), self.threshold, self.root_token_operator, nodes)


class AutoUnsealOptions(BaseOptions):
    """Whether the nodes hold shares."""

    auto_unseal: bool = option(variable="auto_unseal_enabled", default=False)
    # Whether a node may hold a threshold of shares.
    risk_accepted: bool = option(variable="auto_unseal_risk_accepted", default=False)
