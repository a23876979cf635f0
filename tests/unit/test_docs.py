"""The playbooks, make targets and variables that the manual names exist. Sphinx checks the links (make docs)."""

import re
import subprocess
from functools import cache
from pathlib import Path

from testkit.manual import Page
from testkit.paths import ROOT
from testkit.project_files import project_files

PAGES = project_files("*.md")


def test_every_operation_has_its_runbook() -> None:
    index = (ROOT / "docs/runbooks/index.md").read_text()
    for playbook in (ROOT / "playbooks/operate").glob("*.yml"):
        (page,) = re.findall(r"Runbook: docs/([^#\s]+)", playbook.read_text())
        assert re.search(rf"[(/]{Path(page).name}[#)]", index)
        assert f"operate.{playbook.stem}" in (ROOT / "docs" / page).read_text()


def test_every_fully_qualified_playbook_name_in_the_docs_exists() -> None:
    pattern = r"egi\.secrets\.((?:operate|deploy|migrate)\.[a-z_-]+)"
    named = {name for page in PAGES for name in re.findall(pattern, page.read_text())}

    assert len(named) > 20
    assert {
        name for name in named if "-" in name or not (ROOT / f"playbooks/{name.replace('.', '/')}.yml").is_file()
    } == set()


def test_every_playbook_that_is_named_exists() -> None:
    named = {name for page in PAGES for name in re.findall(r"playbooks/[\w/-]+\.yml", page.read_text())}

    assert {name for name in named if not (ROOT / name).is_file()} == set()


def test_every_make_target_that_is_named_exists() -> None:
    targets = set(re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text(), flags=re.MULTILINE))
    named = {name for page in PAGES for name in re.findall(r"(?:`|^    )make ([a-z-]+)", page.read_text(), re.MULTILINE)}

    assert named - targets == set()


def test_no_remedy_buries_the_servers_log_in_audit_entries() -> None:
    files = project_files("docs/*.md", "plugins/*.py", "roles/*.yml", "playbooks/*.yml")

    assert [file for file in files if re.search(r"journalctl -u openbao(?! -t bao)", file.read_text())] == []


def test_every_make_target_is_valid_shell() -> None:
    makefile = (ROOT / "Makefile").read_text().replace("$(MAKE)", "make")  # make runs lines with $(MAKE) even with -n
    for target in re.findall(r"^([a-z-]+):", makefile, flags=re.MULTILINE):
        command = f"make -n -f - {target} | bash -n"
        result = subprocess.run(
            ["bash", "-c", command], cwd=ROOT, input=makefile, capture_output=True, text=True, check=False
        )
        assert (result.returncode, result.stderr) == (0, ""), target


def test_every_variable_that_is_named_exists() -> None:
    documented = (ROOT / "docs" / "variables.md").read_text()
    pages = [page for page in PAGES if page.is_relative_to(ROOT / "docs") or page.parent == ROOT]
    pages.remove(ROOT / "CHANGELOG.md")  # it lists old names
    named = {name for page in pages for name in re.findall(r"`(vault_\w+)`", page.read_text())}
    named.discard("vault_endpoint")  # a setting of the client
    roles_and_modules = {path.stem for folder in ("roles", "plugins/modules") for path in (ROOT / folder).iterdir()}

    assert {name for name in named - roles_and_modules if f"`{name}`" not in documented} == set()


def test_the_command_for_the_redirect_uris_works() -> None:
    page = (ROOT / "docs/runbooks/stand-up.md").read_text()
    found = re.search(r"^ +ansible -i inventory (.*)\s+For EGI's inventory .* use `(.*)`", page, flags=re.MULTILINE)
    assert found
    command = f"ansible {found[2]} {found[1]}"
    result = subprocess.run(["bash", "-c", command], cwd=ROOT, capture_output=True, text=True, check=False)
    assert "https://secrets.egi.eu/ui/vault/auth/oidc/oidc/callback" in result.stdout, result.stdout + result.stderr


def test_the_reference_says_which_playbooks_take_the_lock() -> None:
    page = Page("docs/playbook-reference.md")
    names = ("site", "deploy.vault", "operate.drain_site", "operate.show_status", "deploy.dns")

    assert [name for name in names if "**Lock:**" in page.section(name).text] == list(names[:3])


def test_every_alert_is_listed_on_the_health_checks_page() -> None:
    alerts = set(re.findall(r"- alert: (\w+)", (ROOT / "files/alerts/secrets.yml").read_text())) - {
        "SecretsSiteHeld"
    }  # this alert is never sent: it only inhibits others

    assert set(re.findall(r"`(Secrets\w+)`", (ROOT / "docs/health-checks.md").read_text())) == alerts


@cache
def anchors_of(page: Path) -> set[str]:
    text = page.read_text()
    headings = {re.sub(r"[^\w -]", "", each).lower().replace(" ", "-") for each in re.findall(r"(?m)^#+ (.+)", text)}
    return headings | set(re.findall(r'<a id="(.+?)">', text))


def exists(link: str) -> bool:
    page, _, anchor = link.partition("#")
    return (ROOT / page).is_file() and (not anchor or anchor in anchors_of(ROOT / page))


def test_pages_and_anchors_in_messages_exist() -> None:
    """Sphinx checks only the links between pages."""
    texts = [file.read_text(errors="replace") for file in project_files("plugins", "roles", "playbooks", "files", "client")]
    links = {link for text in texts for link in re.findall(r'(?m)(?:^|[ ("])(docs/[a-z/-]+\.md(?:#[a-z0-9-]+)?)', text)}

    assert links
    assert {link for link in links if not exists(link)} == set()


def test_the_map_of_the_code_names_paths_that_exist():
    named = re.findall(r"`([\w/-]+/[\w.-]*)`", Page("docs/design.md").section("Map of the code").text)

    assert named
    assert [path for path in named if not (ROOT / path).exists() and not any(ROOT.glob(f"plugins/*_utils/{path}"))] == []


def test_the_map_of_the_code_has_every_layer():
    listed = re.findall(r"\| `(\w+)/` \|", Page("docs/design.md").section("Map of the code").text)

    assert set(listed) == {file.parent.name for file in ROOT.glob("plugins/*_utils/*/__init__.py")}
