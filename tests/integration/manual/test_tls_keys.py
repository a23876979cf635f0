"""The recipe that encrypts a private key, and the check for keys that are committed without encryption."""

import shutil
import subprocess

import pytest
import yaml

from testkit.clones import commit, git
from testkit.local.checkouts import NO_HOSTS, Repository
from testkit.manual import Page
from testkit.messages import Mentions
from testkit.paths import ROOT
from testkit.system_programs import need

pytestmark = pytest.mark.long

KEY = "tls/vault-infn.key"
VALIDATE = "ansible-playbook egi.secrets.operate.validate_inventory"
COMMITTED = Mentions(f"{KEY} is committed to git without encryption", "Replace the key")


@pytest.fixture
def repository(tmp_path, people, authority):
    repository = Repository(tmp_path / "my-secrets", people)
    repository.set(**NO_HOSTS)
    subprocess.run([need("openssl"), "genrsa", "-out", repository.folder / KEY], check=True, capture_output=True)
    shutil.copy(authority.ca_file, repository.folder / "tls/ca.crt")
    git(repository.folder, "init")
    commit(repository.folder)
    return repository


@pytest.mark.parametrize(("confirmation", "code"), [("horse", 0), ("hrose", 1)])
def test_the_recipe_adds_a_key_only_after_encrypting_it(repository, confirmation, code):
    (repository.folder.parent / "recipe").write_text(Page("example/tls/README.md").block("ansible-vault encrypt"))

    repository.run(f"printf 'horse\\n{confirmation}\\n' | {need('setsid')} --wait bash ../recipe", code)

    added = git(repository.folder, "diff", "--cached")
    assert ("$ANSIBLE_VAULT" in added, "PRIVATE KEY" in added) == (code == 0, False)


def test_a_key_fails_the_validation_only_if_the_commit_has_it_in_plain_text(repository):
    git(repository.folder, "config", "filter.crypt.clean", "base64")  # as git-crypt, which encrypts only the commit
    git(repository.folder, "config", "filter.crypt.smudge", "base64 --decode")
    (attributes := repository.folder / ".gitattributes").write_text("*.key filter=crypt\n")
    git(repository.folder, "add", "--force", KEY)
    commit(repository.folder)
    assert "No mistake was found" in repository.run(VALIDATE)

    attributes.unlink()
    git(repository.folder, "rm", "--cached", ".gitattributes", KEY, "--force")
    git(repository.folder, "add", "--force", KEY)
    commit(repository.folder)
    (repository.folder / KEY).write_text("$ANSIBLE_VAULT;1.1;AES256\n")

    assert repository.run(VALIDATE, 2) == COMMITTED


def test_the_check_for_committed_keys_defers_its_failure_to_the_final_report(repository):
    """Runs only the tasks of that check and the last play of site.yml, because the plays between them need hosts."""
    git(repository.folder, "add", "--force", KEY)
    commit(repository.folder)
    plays = yaml.safe_load((ROOT / "playbooks/deploy/check.yml").read_text())
    steps = [task for play in plays for task in play["tasks"] if "__later_committed_keys" in str(task)]
    end = yaml.safe_load((ROOT / "playbooks/site.yml").read_text())[-1]
    own = [{"hosts": "vault", "gather_facts": False, "tasks": [*steps, {"egi.secrets.show": {"msg": "Deployed."}}]}, end]
    (repository.folder.parent / "play.yml").write_text(yaml.safe_dump(own))

    output = repository.run("ansible-playbook ../play.yml", 2, ANSIBLE_ROLES_PATH=str(ROOT / "roles"))

    assert output.partition("Deployed.")[2] == COMMITTED
