"""The operators as the identity provider knows them."""

from typing import TypedDict


class Person(TypedDict):
    """An entry of vault_config_operators."""

    name: str
    subject: str
