"""The settings of docs/other-providers.md."""

from testkit.manual import Page

PAGE = Page("docs/other-providers.md")
PROVIDER_SETTINGS = dict(zip(("keycloak", "iam", "voperson"), PAGE.blocks("yaml"), strict=True))
