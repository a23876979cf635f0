"""Turns the inventory's declarations into objects, and validates them before the server is contacted."""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from ...module_utils.common.operations import MOUNT
from ...module_utils.errors import DeclarationError
from . import constraints, fields, mounts, policies
from .candidate import CANDIDATE_AUTH, CANDIDATE_POLICY
from .engines import declared as engines
from .engines.paths import declared_places, paths_of_runs, with_rights
from .objects import MOUNTED, DeclaredObject, Ident, about, policies_of

BUILT_IN_POLICIES = ("root", "default", "default-ceiling", "response-wrapping")
BUILT_IN_MOUNTS = ("sys", "cubbyhole", "identity", "token")
REMOVABLE = ("mount", "auth", "vo")
_NAME = re.compile(r"[a-z0-9][a-z0-9._-]{0,199}")  # the server converts most names to lower case
_PATH = re.compile(r"[a-z0-9_]+([/-][a-z0-9_]+)*")
_GLOB_CHARACTER_RE = re.compile(r"[*+?\s]")


@dataclass(frozen=True)
class Policy:
    """A policy whose variables are not filled in yet."""

    name: str
    file: str
    variables: Mapping[str, str]
    access: bool


@dataclass(frozen=True)
class Vo:
    """A virtual organisation.

    Attributes:
        name: name of the VO and of its folder.
        entitlement: the entitlement of all members.
        members: what members may do, `write` or `read`.
        writers: entitlements that may write, for a VO whose members only read.
    """

    name: str
    entitlement: str
    members: str = "write"
    writers: tuple[str, ...] = ()

    @property
    def entitlements(self) -> list[tuple[str, str]]:
        """Each entitlement, with `write` or `read`."""
        return [(self.entitlement, self.members), *((entitlement, "write") for entitlement in self.writers)]


@dataclass(frozen=True)
class Declaration:
    """The declared configuration.

    Attributes:
        objects: all objects except policies.
        policies: the policies. Their texts contain accessors, which only the server knows.
        vos: names of the VOs.
        vo_folder: folder that contains the VOs' folders.
        remove: objects with users' data or logins that may be removed, as `kind:name`.
        templates: text of each policy file by its name.
        program_clients: clients that only portals and service accounts use.
        of_vos: the roles, groups and policies that are generated for the VOs.
        unclear_vos: the VOs that have `writers`, and do not say what their members may do.
        incomplete: objects with a secret that cannot be decrypted. Writing such an object would delete that secret.
    """

    objects: list[DeclaredObject]
    policies: list[Policy]
    vos: list[str]
    vo_folder: str
    remove: frozenset[str]
    templates: Mapping[str, str]
    program_clients: tuple[str, ...] = ()
    of_vos: frozenset[Ident] = frozenset()
    unclear_vos: tuple[str, ...] = ()
    incomplete: frozenset[Ident] = frozenset()

    @property
    def auth_paths(self) -> list[str]:
        """Paths of the auth methods."""
        return [each.ident.name for each in self.objects if each.ident.kind == "auth"]

    def distinct_policies(self) -> list[Ident]:
        """Return the policies to validate. Those of VOs differ only in the VO's name, so one stands for each file."""
        files = {Ident("policy", each.name): each.file for each in self.policies}
        return list({file if ident in self.of_vos else ident: ident for ident, file in files.items()}.values())

    def policy_problems(self) -> list[str]:
        """Return a message for each error in the policies."""
        texts = {each.ident: each.content.get("policy", "") for each in self.all_objects({})}
        return [problem for each in self.distinct_policies() for problem in policies.problems(each.name, texts[each])]

    def all_objects(self, accessors: Mapping[str, str]) -> list[DeclaredObject]:
        """Return all objects, including the policies with their texts.

        Args:
            accessors: accessor of each auth method by path. Methods that do not exist yet are missing.
        """
        accessor_variables = {
            policies.accessor_variable(path): accessors.get(path, policies.UNKNOWN_ACCESSOR) for path in self.auth_paths
        }
        places = declared_places(self.objects).values()

        def written(policy: Policy) -> DeclaredObject:
            text = policies.fill_in(policy.name, self.templates[policy.file], policy.variables, accessor_variables)
            content = {"policy": with_rights(policy.name, text, places)}
            return DeclaredObject(Ident("policy", policy.name), content, access=policy.access)

        return [*self.objects, *map(written, self.policies)]


def read(declared: Mapping[str, Any], policy_dir: Path, remove: Iterable[str]) -> Declaration:
    """Validate a declaration.

    Args:
        declared: the option `declared` of the operation `configure`.
        policy_dir: directory of the policies.
        remove: objects with users' data or logins that may be removed, as `kind:name`.

    Raises:
        DeclarationError: the declaration has errors. The message lists all of them.
    """
    vos = [
        Vo(each["name"], each["entitlement"], each["members"] or "write", tuple(each["writers"])) for each in declared["vos"]
    ]
    template = declared["vo_template"]
    problems = [*_name_problems(declared), *_vo_problems(vos)]
    if problems:
        raise DeclarationError("\n".join(problems))

    texts = [Policy(each["name"], each["file"], each["variables"], each["access"]) for each in declared["policies"]]
    texts += _vo_policies(vos, template)
    types = {each["path"]: each["type"].strip() for each in declared["auth"]}
    normalised = [_normalised(each, types) for each in (*_listed_objects(declared), *_vo_objects(vos, template))]
    objects, removals = [each for each, _ in normalised], frozenset(remove)
    problems = [about(each.ident, problem) for each, found in normalised for problem in found]
    valid = [each for each, found in normalised if not found]
    mounted = [each for each in objects if each.ident.kind in MOUNTED]
    for mount, given in zip(mounted, (*declared["mounts"], *declared["auth"]), strict=True):
        inner, found = engines.read(mount, given.get("objects") or {})
        objects += inner
        problems += found
    problems += [
        *constraints.problems(valid, paths_of_runs(objects)),
        *_duplicates([each.ident for each in objects] + [Ident("policy", each.name) for each in texts]),
        *_unknown_policies(objects, {each.name for each in texts}),
        *_unknown_auth(objects),
        *_invalid_removals(removals, objects, {vo.name for vo in vos}),
    ]
    templates: dict[str, str] = {}
    for policy in texts:
        try:
            templates[policy.file] = templates.get(policy.file) or policies.read_template(
                policy_dir, policy.name, policy.file
            )
        except DeclarationError as error:
            problems.append(str(error))
    if Ident("mount", MOUNT) not in {each.ident for each in objects}:
        problems.append(f"The mount {MOUNT!r} of the ledger is not declared. Add it to `mounts`.")
    if problems:
        raise DeclarationError("\n".join(dict.fromkeys(problems)))
    clients = tuple(declared.get("program_clients", ()))
    declaration = Declaration(objects, texts, [vo.name for vo in vos], template["folder"], removals, templates, clients)
    declaration.all_objects({})  # validates the policies' variables
    of_vos = {each.ident for each in _vo_objects(vos, template)}
    of_vos |= {Ident("policy", each.name) for each in _vo_policies(vos, template)}
    unclear = tuple(each["name"] for each in declared["vos"] if each["writers"] and not each["members"])
    return replace(declaration, of_vos=frozenset(of_vos), unclear_vos=unclear)


def _listed_objects(declared: Mapping[str, Any]) -> Iterator[DeclaredObject]:
    for mount in declared["mounts"]:
        yield DeclaredObject(Ident("mount", mount["path"]), mount, access=mount["access"])
    for method in declared["auth"]:
        yield DeclaredObject(Ident("auth", method["path"]), method, access=method["access"])
        if method["settings"] or method["secret_settings"]:
            ident = Ident("config", method["path"])
            yield DeclaredObject(ident, method["settings"], method["secret_settings"], method["access"])
    for role in declared["roles"]:
        yield DeclaredObject(Ident("role", f"{role['auth']}/{role['name']}"), role["settings"], access=role["access"])
    for group in declared.get("groups", ()):
        content = {key: group[key] for key in ("policies", "auth", "alias", "metadata") if key in group}
        yield DeclaredObject(Ident("group", group["name"]), content)
    for quota in declared["quotas"]:
        yield DeclaredObject(Ident("quota", quota["name"]), quota["settings"])


def _normalised(item: DeclaredObject, types: Mapping[str, str]) -> tuple[DeclaredObject, list[str]]:
    """Return an object with its fields in the server's forms, and a message for each invalid field.

    Args:
        item: the object as the inventory has it.
        types: type of each auth method by path.
    """
    kind = item.ident.kind
    if kind in MOUNTED:
        content, problems = mounts.declared_content(item.content)
        return replace(item, content=content), problems
    if kind == "group":
        return replace(item, content=fields.normalised(item.content, {})[0]), []
    table = fields.QUOTA if kind == "quota" else fields.of_auth(kind, types.get(item.ident.auth, ""))
    content, problems = fields.normalised(item.content, table)
    hidden = {key: content.pop(key) for key in content.keys() & table.keys() & {fields.ROLE_ID}}
    return replace(item, content=content, secrets={**item.secrets, **hidden}, exact=True, fields=table), problems


def _vo_policy(vo: str, permission: str) -> str:
    return f"vo-{vo}-{permission}"


def _vo_policies(vos: Iterable[Vo], template: Mapping[str, Any]) -> list[Policy]:
    return [
        Policy(_vo_policy(vo.name, permission), template[f"{permission}_policy"], {"vo": vo.name}, access=False)
        for vo in vos
        for permission in sorted({permission for _, permission in vo.entitlements})
    ]


def _vo_objects(vos: Iterable[Vo], template: Mapping[str, Any]) -> Iterator[DeclaredObject]:
    """Return each VO's roles for the command line, and its groups for the web UI, one for each entitlement."""
    logins = [template, *template.get("more_logins", [])]
    for vo in vos:
        roles = [(vo.name, [vo.entitlement], vo.members)]
        if vo.writers:
            roles.append((f"{vo.name}.writers", list(vo.writers), "write"))
        for name, entitlements, permission in roles:
            for login in logins:
                common = login["role_settings"]
                settings = {
                    **common,
                    "bound_claims": {**common.get("bound_claims", {}), template["claim"]: entitlements},
                    "token_policies": [*login["role_policies"], _vo_policy(vo.name, permission)],
                }
                yield DeclaredObject(Ident("role", f"{login['cli_auth']}/{name}"), settings)
        if not template["web_auth"]:
            continue
        for number, (entitlement, permission) in enumerate(vo.entitlements):
            # The group's name omits the permission, so that switching between `read` and `write` updates the same group.
            suffix = "" if number == 0 else f"-writers-{number}"
            content = {"policies": [_vo_policy(vo.name, permission)], "auth": template["web_auth"], "alias": entitlement}
            yield DeclaredObject(Ident("group", f"vo-{vo.name}{suffix}"), content)


def _name_problems(declared: Mapping[str, Any]) -> Iterator[str]:
    for kind in ("mounts", "auth"):
        for mount in declared[kind]:
            yield from _path_problems(kind, mount["path"])
    yield from _nested_paths(declared)
    yield from _shared_variables(each["path"] for each in declared["auth"])
    for kind in ("policies", "roles", "quotas"):
        for entry in declared[kind]:
            name = entry["name"]
            if not _NAME.fullmatch(name) or ".." in name:
                yield f"{kind}: {name!r} is not a valid name. Use up to 200 lower-case letters, digits, dots, dashes and _."
            elif name.endswith(CANDIDATE_POLICY):
                yield f"{kind}: {name!r} ends in {CANDIDATE_POLICY}, which is reserved for tests of the login. Rename it."
    for policy in declared["policies"]:
        if policy["name"] in BUILT_IN_POLICIES and policy["name"] != "default":
            yield f"policies: {policy['name']!r} is built in and cannot be changed here. Remove it from the list."


def _path_problems(kind: str, path: str) -> Iterator[str]:
    if not _PATH.fullmatch(path):
        yield f"{kind}: {path!r} is not a valid path. Use lower-case letters, digits and _, with / or - between the parts."
    elif kind == "auth" and path.startswith("token-"):
        yield f"auth: {path!r} begins with token-, so the audit log would show its logins as lockers. Rename it."
    elif kind == "auth" and "/" in path:
        yield f"auth: {path!r} contains a /, but the operators' policies only cover paths without it. Use _ instead."
    elif path.endswith(CANDIDATE_AUTH):
        yield f"{kind}: {path!r} ends in {CANDIDATE_AUTH}, which is reserved for tests of the login. Rename it."
    elif path.split("/", maxsplit=1)[0] in BUILT_IN_MOUNTS:
        yield f"{kind}: {path!r} is built in and cannot be changed here. Remove it from the list."
    elif kind == "mounts" and path.partition("/")[0] in ("auth", "audit"):
        yield f"mounts: the server reserves the paths auth/ and audit/, so it refuses {path!r}. Use another path."


def _shared_variables(auth_paths: Iterable[str]) -> Iterator[str]:
    owners: dict[str, str] = {}
    for path in auth_paths:
        if (owner := owners.setdefault(variable := policies.accessor_variable(path), path)) != path:
            yield f"auth: {owner!r} and {path!r} would have the same policy variable, {variable}. Rename one."


def _nested_paths(declared: Mapping[str, Any]) -> Iterator[str]:
    for kind in ("mounts", "auth"):
        paths = [each["path"] for each in declared[kind]]
        for inner in paths:
            outer = next((path for path in paths if inner.startswith(path + "/")), None)
            if outer:
                yield f"{kind}: {inner!r} is inside {outer!r} and would hide its content. Use a path outside of it."


def _vo_problems(vos: Iterable[Vo]) -> Iterator[str]:
    owners: dict[str, str] = {}
    for vo in vos:
        if not _NAME.fullmatch(vo.name) or ".." in vo.name or vo.name.endswith(CANDIDATE_POLICY):
            yield (
                f"vos: {vo.name!r} is not a valid name of a VO. Its folder and its role have the same name: use lower-case "
                "letters, digits, dots, dashes and _, at most 200, begin with a letter or digit, and do not end in "
                f"{CANDIDATE_POLICY}."
            )
        for entitlement, _ in vo.entitlements:
            if not entitlement or _GLOB_CHARACTER_RE.search(entitlement):
                yield (
                    f"vos: {vo.name} has the entitlement {entitlement!r}, which "
                    f"{'is empty' if not entitlement else 'can match several'}. Write one complete entitlement."
                )
            owner = owners.setdefault(entitlement.casefold(), vo.name)
            if owner != vo.name:
                yield (
                    f"vos: {owner} and {vo.name} have the same entitlement {entitlement!r}, so their members could read "
                    "each other's secrets. Correct one of them."
                )
        if len(set(vo.writers) | {vo.entitlement}) != 1 + len(vo.writers):
            yield f"vos: {vo.name} has an entitlement twice. Members and writers need different entitlements."


def _duplicates(idents: Iterable[Ident]) -> Iterator[str]:
    for ident, times in Counter(idents).items():
        if times > 1:
            yield f"{ident} is declared {times} times. Rename one. VOs have roles, policies and groups too."


def _unknown_policies(objects: Iterable[DeclaredObject], policy_names: set[str]) -> Iterator[str]:
    for item in objects:
        assigns_policies = "token_policies" in item.fields or item.ident.kind == "group"
        for name in sorted(policies_of(item.content)) if assigns_policies else ():
            if name == "root":
                yield f"{item.ident} has the policy root, which no login may have. Remove it."
            elif name not in policy_names and name != "default":
                yield f"{item.ident} has the policy {name!r}, which is not declared. Add it to `policies`."


def _unknown_auth(objects: list[DeclaredObject]) -> Iterator[str]:
    paths = {item.ident.name for item in objects if item.ident.kind == "auth"}
    for item in objects:
        auth = item.ident.auth or item.content.get("auth")
        if item.ident.kind in ("role", "group") and auth not in paths:
            yield f"{item.ident} uses the auth method {auth!r}, which is not declared. Add it to `auth`."


def _invalid_removals(removals: Iterable[str], objects: Iterable[DeclaredObject], vos: set[str]) -> Iterator[str]:
    declared = {str(each.ident) for each in objects} | {f"vo:{name}" for name in vos}
    for removal in sorted(removals):
        kind, _, name = removal.partition(":")
        if kind not in REMOVABLE or not name:
            yield f"vault_config_remove: {removal!r} is not valid. Write mount:<path>, auth:<path> or vo:<name>."
        elif removal in declared:
            yield f"vault_config_remove: {removal} is also declared. Remove it from one of the two lists."
        elif kind != "vo" and name.split("/")[0] in BUILT_IN_MOUNTS:
            yield f"vault_config_remove: {removal} is built in and cannot be removed."
