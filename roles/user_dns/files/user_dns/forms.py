"""The forms of the web UI. No field has `max_length`, because a browser would silently cut a pasted text."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from django import forms
from django.http import QueryDict

from . import addresses, rules
from .errors import RefusedError
from .models import Entry

_LITERAL = {"autocapitalize": "none", "spellcheck": "false"}


class Registration(forms.Form):
    """The form that registers a name. `hosts.register` validates the name, the domain and the comment."""

    name = forms.CharField(required=False, widget=forms.TextInput(_LITERAL | {"required": True, "aria-describedby": "rule"}))
    domain = forms.CharField(required=False)
    address = forms.CharField(required=False, widget=forms.TextInput(_LITERAL))
    comment = forms.CharField(required=False, strip=False)
    wildcard = forms.BooleanField(required=False)

    def __init__(self, data: QueryDict | None = None) -> None:
        super().__init__(data, auto_id=True)

    def clean_address(self) -> str:
        """Return the address without a prefix length."""
        with _as_form_error():
            return addresses.from_form(self.cleaned_data["address"])


class Changes(forms.Form):
    """The form of a host.

    Hidden fields hold the values that the page has shown. So `changed_data` lists only the fields that the user has edited,
    even if a VM or another tab has changed the host since.
    """

    ipv4 = forms.CharField(label="IPv4 address", required=False, show_hidden_initial=True, widget=forms.TextInput(_LITERAL))
    ipv6 = forms.CharField(label="IPv6 address", required=False, show_hidden_initial=True, widget=forms.TextInput(_LITERAL))
    comment = forms.CharField(label="comment", required=False, show_hidden_initial=True, strip=False)
    wildcard = forms.BooleanField(label="wildcard", required=False, show_hidden_initial=True)

    def __init__(self, entry: Entry, data: QueryDict | None = None) -> None:
        stored = {"ipv4": entry.ipv4, "ipv6": entry.ipv6, "comment": entry.host.comment or "", "wildcard": entry.wildcard}
        super().__init__(data, initial=stored, auto_id=True)

    def clean_ipv4(self) -> str:
        """Return the IPv4 address without a prefix length."""
        return self._address("ipv4")

    def clean_ipv6(self) -> str:
        """Return the IPv6 address without a prefix length."""
        return self._address("ipv6")

    def clean_comment(self) -> str:
        """Return the comment, if it is valid."""
        with _as_form_error():
            rules.check_comment(self.cleaned_data["comment"])
        return str(self.cleaned_data["comment"])

    def changed_elsewhere(self) -> list[str]:
        """Return the labels of the fields that the user has not edited, and whose stored value is newer than the page."""
        unedited = [field for field in self if field.name not in self.changed_data]
        return [field.label for field in unedited if self.cleaned_data[field.name] != field.initial]

    def _address(self, family: str) -> str:
        if family not in self.changed_data:  # a stored address has lost the /128 that shows that it is not a network
            return str(self.cleaned_data[family])
        with _as_form_error():
            address = addresses.from_form(self.cleaned_data[family])
        if address and rules.family(address) != family:
            label = self[rules.family(address)].label
            raise forms.ValidationError(f"{address} is an {label}. Write it in the field for {label}es.")
        return address


@contextmanager
def _as_form_error() -> Iterator[None]:
    try:
        yield
    except RefusedError as error:
        raise forms.ValidationError(str(error)) from None
