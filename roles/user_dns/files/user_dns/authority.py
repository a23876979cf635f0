"""Orders a certificate by ACME (RFC 8555) with DNS-01, with the account of this service."""

from __future__ import annotations

import datetime
import logging
from collections.abc import Callable
from pathlib import Path

import josepy
import requests
from acme import challenges, client, errors, messages

from . import csr
from .config import config
from .errors import RefusedError

log = logging.getLogger(__name__)

_TRY_AGAIN = "Try again later. If it fails again, send this message to the operators."
_KEY = Path("/etc/dyndns/acme-account.key")
_ORDER_TIMEOUT = datetime.timedelta(seconds=50)  # EGI's Infrastructure Manager, a client, times out after 60 s


def issue(request: bytes, present: Callable[[str], None]) -> str:
    """Order a certificate, and return its full chain as PEM.

    Args:
        request: the CSR as PEM.
        present: publishes a TXT value.
    """
    deadline = datetime.datetime.now() + _ORDER_TIMEOUT  # the acme library expects a naive local time
    try:
        authority = _log_in()
        order = authority.new_order(request)
        pending = [
            challenge
            for authorization in order.authorizations
            for challenge in authorization.body.challenges
            if authorization.body.status == messages.STATUS_PENDING and isinstance(challenge.chall, challenges.DNS01)
        ]
        for challenge in pending:
            present(challenge.validation(authority.net.key))
        for challenge in pending:
            authority.answer_challenge(challenge, challenge.response(authority.net.key))
        return _finalize_order(authority, authority.poll_authorizations(order, deadline), deadline)
    except messages.Error as error:
        status = {"badCSR": 400, "rateLimited": 429}.get(error.code or "", 502)
        advice = "Correct the certificate request." if error.code == "badCSR" else _TRY_AGAIN
        raise RefusedError(f"The CA has refused the request ({error.detail or error}). {advice}", status) from None
    except errors.IssuanceError as error:
        raise RefusedError(f"The CA has not issued the certificate ({error.error.detail}). {_TRY_AGAIN}", 502) from None
    except errors.ValidationError as error:
        raise RefusedError(
            f"The CA could not validate the name ({' '.join(str(error).split())}). {_TRY_AGAIN}", 502
        ) from None
    except (errors.Error, requests.RequestException, ValueError) as error:
        log.warning("A request to the CA has failed: %r", error)
        raise RefusedError("The CA is not available, so you have no new certificate. Try again later.", 502) from None


def _finalize_order(authority: client.ClientV2, order: messages.OrderResource, deadline: datetime.datetime) -> str:
    """Submit the CSR, and return the certificate chain.

    If the CA rejects a CSR whose common name is missing from its alternative names, explain how to fix it. This is not
    validated in advance, because some CAs accept such a CSR.
    """
    try:
        return str(authority.finalize_order(order, deadline).fullchain_pem)
    except messages.Error as error:
        if error.code in ("badCSR", "malformed", "unauthorized") and (option := csr.missing_option(order.csr_pem)):
            advice = f"Its common name is not among its alternative names. Add this to `openssl req`: {option}"
            raise RefusedError(f"The CA has refused the request ({error.detail}). {advice}") from None
        raise


def _log_in() -> client.ClientV2:
    """Return an ACME client for this service's account. Create the account if it does not exist."""
    key = josepy.JWKRSA.load(_KEY.read_bytes())
    network = client.ClientNetwork(key, user_agent="egi-secrets", timeout=10)
    directory = client.ClientV2.get_directory(config().acme_directory, network)
    authority, binding = client.ClientV2(directory, network), None
    if config().acme_eab_kid:
        binding = messages.ExternalAccountBinding.from_data(
            key.public_key(), config().acme_eab_kid, config().acme_eab_key, directory
        )
    account = messages.NewRegistration.from_data(
        email=config().acme_email or None, terms_of_service_agreed=True, external_account_binding=binding
    )
    try:
        authority.new_account(account)
    except errors.ConflictError as existing:
        network.account = messages.RegistrationResource(uri=existing.location, body=messages.Registration())
    return authority
