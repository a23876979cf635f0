"""Block, unblock or remove a user."""

import json
import sys
from collections.abc import Iterator
from datetime import UTC, datetime
from typing import Any, Literal, TypedDict, override

from ansible_collections.egi.secrets.plugins.module_utils.errors import UserError, shortened
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters import terminal
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.operation import Operation
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.options import option
from ansible_collections.egi.secrets.plugins.plugin_utils.adapters.shared_options import ClusterOptions, LoginOptions
from ansible_collections.egi.secrets.plugins.plugin_utils.api import accessors, session
from ansible_collections.egi.secrets.plugins.plugin_utils.api.nodes import active_node
from ansible_collections.egi.secrets.plugins.plugin_utils.api.server import Server
from ansible_collections.egi.secrets.plugins.plugin_utils.reconcile import approles
from ansible_collections.egi.secrets.plugins.plugin_utils.users import blocks, folders, permissions, tokens
from ansible_collections.egi.secrets.plugins.plugin_utils.users.people import Person

Result = dict[str, Any]

_UNBLOCK = "egi.secrets.operate.unblock_user"
_SHOWN = 10  # maximum number of wrapped responses that are listed
_MAX_REASON_BYTES = 200


class Backup(TypedDict):
    """A backup, as `secrets-backup status` lists it."""

    name: str
    taken: float
    received: float


class Options(ClusterOptions, LoginOptions):
    # Subject at Check-in, or the name of an operator. To block or unblock, you can also give a shortened subject or an
    # entity ID.
    person: str
    # New state of the user. `removed` deletes the user's folder and entities. A user who was blocked stays blocked.
    state: Literal["blocked", "unblocked", "removed"]
    why: str = ""  # Reason for a block, which the status shows.
    # Also revoke wrapped responses that may or may not belong to the user, such as those from the folders of VOs.
    all_wrapped: bool = False
    backup: Backup = option(default={})  # For a removal: the newest verified backup. Empty if there is none.
    subjects: list[str] = ["*"]  # Patterns of the subjects that can log in.
    people: list[Person] = []
    login_role: str = "configurator"
    quiet: bool = False  # Do not print `messages`.


class ActionModule(Operation[Options]):
    """Block, unblock or remove a user.

    A block disables every login of the user, including auth methods that they have never used, and revokes their tokens and
    lockers. It uses a temporary AppRole that cannot read secrets. Your token must have permission to create that AppRole. In
    check mode, it cannot see the user's tokens and folders, so it may not predict a change of these. Each value of `state`
    is implemented by the method of the same name.
    """

    @override
    def operate(self, options: Options) -> Result:
        result = self._change(options)
        if not options.quiet:
            terminal.say("\n".join(result["messages"]))
        return result

    def _change(self, options: Options) -> Result:
        """Find the user, and apply the requested state."""
        state, subjects = options.state, {each["name"]: each["subject"].strip() for each in options.people}
        user = subjects.get(options.person.strip(), options.person.strip())
        if not user:
            raise UserError("No user is given. Add -e person=<subject at Check-in>. Nothing was changed.")
        if len(options.why.encode()) > _MAX_REASON_BYTES:
            raise UserError(f"why has more than {_MAX_REASON_BYTES} bytes. Write a shorter reason. Nothing was changed.")
        leader, health = active_node(options.connect())
        with session.as_operator(options.login, leader) as server:
            self.subject = blocks.subject_of(server, user, options.subjects, urgent=state == "blocked")
            token = server.read("auth/token/lookup-self") or {}
            operator = str(token.get("display_name")).removeprefix("jwt-")
            is_own = self.subject == operator or (
                self.subject.lower() == operator.lower()
                and any(each["id"] == token["entity_id"] for each in blocks.entities_of(server, self.subject).values())
            )
            expected = self._predict_result(server, state, all_wrapped=options.all_wrapped) if self.check_mode else {}
            if self.check_mode and state != "unblocked":
                expected["messages"] += approles.notes_for_user(server, self.subject)
        if state == "removed" and self.subject != user:
            raise UserError(f"A removal needs the whole subject: -e person={self.subject}. Nothing was changed.")
        if state != "unblocked" and is_own:
            raise UserError(
                "This is your own account, which this playbook needs. Ask another operator. Nothing was changed."
            )
        if self.check_mode:
            return expected | {"subject": self.subject}
        self.options = options
        self.reason = {
            "by": next((name for name, subject in subjects.items() if subject == operator), operator),
            "since": f"{datetime.fromtimestamp(health.second, UTC):%Y-%m-%d %H:%M} UTC",
            "why": " ".join(options.why.split()) or "no reason given",
        }
        policy = blocks.POLICY + accessors.POLICY + approles.POLICY
        policy += folders.removal_policy(self.subject) if state == "removed" else ""
        result: Result = permissions.run_with(options.login, leader, self.subject, policy, getattr(self, state))
        return {"subject": self.subject, "state": state} | result

    def _predict_result(self, server: Server, state: str, *, all_wrapped: bool) -> Result:
        """Predict the result in check mode.

        The operator's token cannot list tokens or folders, so a real run may change more.
        """
        subject, blocked = self.subject, blocks.is_blocked(server, self.subject)
        if state == "unblocked":
            outcome = "would be unblocked" if blocked else "is not blocked"
            return {"changed": blocked, "state": state, "messages": [f"{subject} {outcome}."]}
        if state == "blocked" and blocks.is_complete(server, subject) and not all_wrapped:
            outcome = "is already blocked. Without --check, the run also looks for remaining tokens"
            return {"changed": False, "state": state, "messages": [f"{subject} {outcome}."]}
        after = "blocked" if blocks.stays_blocked(server, subject) else state
        return {"changed": True, "state": after, "messages": [f"{subject} would be {state}."]}

    def blocked(self, server: Server) -> Result:
        """Block the user."""
        block = blocks.block(server, self.subject, self.reason, replaces=blocks.REMOVAL)
        ended = tokens.revoke_all(server, self.subject, block.entities, all_wrapped=self.options.all_wrapped)
        changed = block.changed or ended.logins + ended.lockers + ended.wrapped > 0
        messages = list(self._report(block, ended, approles.notes_for_user(server, self.subject)))
        messages[1:1] = blocks.namesake_warnings(server, self.subject)
        return {"changed": changed, "messages": messages, "still_open": ended.still_open}

    def _report(self, block: blocks.Block, ended: tokens.Revoked, of_approles: list[str]) -> Iterator[str]:
        yield f"{self.subject} is blocked. Verified: the user cannot log in through {', '.join(block.logins)}."
        yield f"Revoked and verified. Logins: {ended.logins}, lockers: {ended.lockers}, wrapped responses: {ended.wrapped}."
        yield from ended.warnings
        yield from of_approles
        if not block.known:
            yield "WARNING: nobody has ever logged in with this subject. Check that it has no typing error."
        if not ended.still_open:
            yield "No valid wrapped response can belong to this user."
        else:
            yield f"Wrapped responses that are still valid, and may be this user's: {len(ended.still_open)}. Times are UTC."
            for wrapped in ended.still_open[:_SHOWN]:
                yield f"  {wrapped['created']}, until {wrapped['expires']}: {shortened(wrapped['path'])}"
            yield "To revoke all of these, run this again with -e all_wrapped=true."
        yield f"After a theft, see what was read: egi.secrets.operate.ask_audit -e path=secrets -e person={self.subject}"
        yield f"To delete the user's secrets, run egi.secrets.operate.remove_user. To end the block, run {_UNBLOCK}."

    def unblocked(self, server: Server) -> Result:
        """Unblock the user."""
        changed = blocks.unblock(server, self.subject)
        done = "can log in again. Tokens and lockers from before the block stay invalid" if changed else "is not blocked"
        return {"changed": changed, "messages": [f"{self.subject} {done}.", *blocks.namesake_warnings(server, self.subject)]}

    def removed(self, server: Server) -> Result:
        """Delete the user's folder and entities. The user is blocked during the removal, to prevent new writes."""
        subject, entities = self.subject, blocks.entities_of(server, self.subject)
        of_approles = approles.notes_for_user(server, subject)
        is_empty = folders.is_empty(server, subject)
        if is_empty and not entities:
            nothing = f"{subject} has no secret and no login. Nothing was removed."
            return {"changed": False, "messages": [nothing, *of_approles]}
        by_hand = blocks.is_blocked(server, subject)
        reason = self.reason | {"why": "blocked earlier" if by_hand else blocks.REMOVAL}
        if (backup := self.options.backup) and not is_empty:
            reason[blocks.BACKUP] = json.dumps(
                Backup(name=backup["name"], taken=backup["taken"], received=backup["received"])
            )
        block = blocks.block(server, subject, reason)
        # An interrupted run may have recorded its backup. Later backups lack the secrets that it has deleted.
        recorded = blocks.record_of(server, subject)["metadata"].get(blocks.BACKUP)
        first: Backup | None = json.loads(recorded) if recorded else None
        if first:
            sys.stderr.write(f"Deleting the secrets of {subject}. {_backup_name(first)} is from before the removal.\n")
        ended = tokens.revoke_all(server, subject, block.entities, all_wrapped=False)
        count = folders.remove(server, subject)
        record = blocks.record_of(server, subject)
        stays = record["metadata"]["why"] != blocks.REMOVAL
        if not stays:
            blocks.unblock(server, subject)
        elif first:
            blocks.forget_backup(server, record)
        messages = [
            f"{subject} is removed. Deleted secrets: {count}, logins: {ended.logins}, lockers: {ended.lockers}.",
            f"The user stays blocked, until you run {_UNBLOCK}."
            if stays
            else f"The user can log in again. To prevent that, run {blocks.PLAYBOOK}.",
            *ended.warnings,
            *of_approles,
            *([_undo_advice(subject, first)] if first else []),
        ]
        changed = bool(count or first) or block.changed or not stays
        return {"changed": changed, "state": "blocked" if stays else "removed", "messages": messages}


def _backup_name(backup: Backup) -> str:
    return f"The backup of {datetime.fromtimestamp(backup['taken'], UTC):%Y-%m-%d %H:%M:%S} UTC ({backup['name']})"


def _undo_advice(subject: str, backup: Backup) -> str:
    before = datetime.fromtimestamp(backup["received"] + 1, UTC)
    return (
        f"{_backup_name(backup)} has the secrets of that time. Later ones are lost. To get those of the backup back, run "
        "this within a day of that time, before that backup expires: egi.secrets.operate.restore_secrets "
        f"-e folder=users/{subject} -e before={before:%Y-%m-%dT%H:%M:%S}"
    )
