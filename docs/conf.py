"""Sphinx configuration for the documentation site (`make docs`). The navigation is in docs/index.rst."""

project = "EGI Cloud secret management"
extensions = ["myst_parser"]
html_theme = "furo"
html_show_copyright = False

# The source directory is the root of the repository, because some pages are not in docs/.
root_doc = "docs/index"
exclude_patterns = [
    ".*",
    "collections",  # contains a link to the root of the repository
    "docs/*.intro.md",  # parts of generated pages
    "tests",
    # These READMEs are for readers of the code.
    "molecule/README.md",
    "playbooks/operate/README.md",
    "plugins/README.md",
    "roles/*/README.md",
]

myst_heading_anchors = 6  # headings have the same anchors as on GitHub
highlight_language = "none"
smartquotes = False  # smart quotes would turn the -- of command-line options into a dash
