"""Installs a program's code with the directory layout that the role host_program uses on a host."""

from pathlib import Path

from ansible_collections.egi.secrets.plugins.filter.files import program_files


def install_program(program: str, library: Path) -> None:
    for entry in program_files(program, str(library)):
        path = Path(entry["path"])
        path.write_text(entry["content"]) if "content" in entry else path.mkdir(exist_ok=True)
