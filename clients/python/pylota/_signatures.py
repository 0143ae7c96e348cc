"""The signature schemes of Standard Webhooks.

The key's prefix selects one, and signatures of the others are ignored: `whsec_` checks `v1` (HMAC-SHA256), `whpk_`
checks Ed25519 (with the optional package `cryptography`): `v2a` with an endpoint id, else `v1a`.
"""

from __future__ import annotations

import binascii
import hashlib
import hmac
import re
from typing import Callable, List, Optional, Tuple

from ._errors import VerificationError

Check = Callable[[str, bytes], None]
"""Takes `webhook-signature` and the signed bytes. Raises VerificationError unless a signature is valid."""

MAX_V1A_CHECKS = 8
"""Each Ed25519 check hashes the whole body. The service sends one signature, and two during a rotation."""

# Ed25519's field prime and group order (RFC 8032).
_P = 2**255 - 19
_L = 2**252 + 27742317777372353535851937790883648493
_ORDER_8_Y = 0x7A03AC9277FDC74EC6CC392CFA53202A0F67100D760B3CBA4FD84D3D706A17C7
# The y coordinates of the eight points of small order. Anybody can sign for such a key, and OpenSSL accepts it.
_SMALL_ORDER_Y = (0, 1, _P - 1, _ORDER_8_Y, _P - _ORDER_8_Y)


def signature_check(secret: str, endpoint_id: Optional[str] = None) -> Check:
    """Raises VerificationError for a malformed key, and ImportError for a public key without `cryptography`."""
    _check_endpoint_id(endpoint_id)
    is_public, key = _parse_key(secret)
    return _ed25519_check(key, endpoint_id) if is_public else _hmac_check(key)


def challenge_response(secret: str, challenge: str, *, endpoint_id: Optional[str] = None) -> str:
    """Endpoint verification: the `webhook-challenge-response` header for a request's `webhook-challenge`.

    Respond with it and 204, and do not process the body. The adapters do so by themselves.
    `secret` is the signing secret, or the public key together with `endpoint_id`. Raises VerificationError.
    """
    _check_endpoint_id(endpoint_id)
    is_public, key = _parse_key(secret)
    if is_public:
        if not endpoint_id:
            raise _malformed_secret("a public key needs the option endpoint_id to respond to a challenge.")
        key += f".{endpoint_id}".encode()
    proof = hmac.digest(hmac.digest(key, b"wev-v1", "sha256"), challenge.encode(errors="replace"), "sha256")
    return ("v2a," if is_public else "v1,") + binascii.b2a_base64(proof, newline=False).decode()


def _check_endpoint_id(endpoint_id: object) -> None:
    if endpoint_id is not None and not (isinstance(endpoint_id, str) and endpoint_id):
        raise TypeError(
            "Cannot verify the webhook: the option endpoint_id is empty or not a string. "
            "Pass the endpoint's id (whk_…), or omit the option."
        )


def _parse_key(secret: str) -> Tuple[bool, bytes]:
    """Whether it is a public key, and its bytes."""
    if not secret:
        raise _malformed_secret("there is no secret. Is its environment variable set?")
    if isinstance(secret, bytes) or not hasattr(secret, "startswith"):
        raise TypeError(f"Cannot verify with a secret of the type {type(secret).__name__}. Pass one secret as a str.")
    if secret.count("whsec_") > 1:
        raise _malformed_secret("there are several secrets. Pass only one: during a rotation either secret verifies.")
    if secret.startswith("whpk_"):
        return True, _parse_public_key(secret[len("whpk_") :].strip())
    if secret.startswith("whsk_"):
        raise _malformed_secret("whsk_ is a private key. Pass the endpoint's public key, which begins with whpk_.")
    return False, _parse_secret(secret[len("whsec_") :] if secret.startswith("whsec_") else "")


def _parse_secret(encoded: str) -> bytes:
    try:
        key = binascii.a2b_base64(encoded)
    except ValueError:
        key = b""
    if not key:
        raise _malformed_secret(
            "the secret is not whsec_ and base64. "
            "Copy the endpoint's signing secret, or its public key (whpk_), as a whole."
        )
    return key


def _hmac_check(key: bytes) -> Check:
    def check(header: str, content: bytes) -> None:
        expected = binascii.b2a_base64(hmac.digest(key, content, "sha256"), newline=False)
        given = (text.encode(errors="replace") for text in _signatures_in(header, "v1,"))
        if not any(hmac.compare_digest(expected, signature) for signature in given):
            raise _mismatch("secret")

    return check


def _parse_public_key(encoded: str) -> bytes:
    if not re.fullmatch("[A-Za-z0-9+/]{43}=?", encoded):
        raise _malformed_secret(
            "the public key is not whpk_ and the base64 of 32 bytes. Copy the endpoint's public_key as a whole."
        )
    raw = binascii.a2b_base64(encoded[:43] + "=")
    if _is_weak_point(raw):
        raise _malformed_secret(
            "the public key is unsafe: it has small order or is not canonical. Copy the endpoint's public_key."
        )
    return raw


def _ed25519_check(raw: bytes, endpoint_id: Optional[str]) -> Check:
    try:
        from cryptography.exceptions import InvalidSignature
        from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
    except ImportError as error:
        # No VerificationError: the request is not at fault, so the framework logs this and responds with 500.
        raise ImportError(
            "Cannot verify with a public key (whpk_): the package cryptography is not installed. "
            "Run `pip install cryptography`, or use the endpoint's signing secret (whsec_)."
        ) from error
    key = Ed25519PublicKey.from_public_bytes(raw)
    version = "v2a" if endpoint_id else "v1a"

    def check(header: str, content: bytes) -> None:
        texts = _signatures_in(header, f"{version},")
        if not texts:
            fix = (
                "To check its v2a signature, pass the option endpoint_id."
                if _signatures_in(header, "v2a,")
                else f'Set the endpoint\'s signature_versions to ["v1", "{version}"]. '
                "With `pylota listen`, use the whsec_ secret that it prints."
            )
            raise VerificationError(
                "no_usable_signature", f"a public key needs a {version} signature, and there is none. {fix}"
            )
        if endpoint_id:
            content = hashlib.sha256(f"{endpoint_id}.".encode() + content).digest()
        signatures = [one for one in map(_canonical_signature, texts[:MAX_V1A_CHECKS]) if one is not None]
        for signature in signatures:
            try:
                key.verify(signature, content)
            except InvalidSignature:
                continue
            return
        if len(texts) > MAX_V1A_CHECKS:
            raise VerificationError(
                "too_many_signatures",
                f"it has {len(texts)} {version} signatures, and none of the first {MAX_V1A_CHECKS} matches. "
                "The service sends at most two.",
            )
        if signatures:
            raise _mismatch("id or public key" if endpoint_id else "public key")
        raise VerificationError(
            "malformed_signature",
            f"no {version} signature is the base64 of a canonical Ed25519 signature. Pass webhook-signature unchanged.",
        )

    return check


def _signatures_in(header: str, prefix: str) -> List[str]:
    return [part[len(prefix) :] for part in header.split(" ") if part.startswith(prefix)]


def _canonical_signature(text: str) -> Optional[bytes]:
    """The bytes R and S, or None. Libraries differ on weak R and on S >= L, so both are refused here."""
    if not re.fullmatch("[A-Za-z0-9+/]{85}[AQgw]==", text):  # the one base64 text of 64 bytes
        return None
    raw = binascii.a2b_base64(text)
    return None if _is_weak_point(raw[:32]) or int.from_bytes(raw[32:], "little") >= _L else raw


def _is_weak_point(raw: bytes) -> bool:
    y = int.from_bytes(raw, "little") % 2**255  # the top bit is the sign of x
    return y >= _P or y in _SMALL_ORDER_Y


def _malformed_secret(reason: str) -> VerificationError:
    return VerificationError("malformed_secret", reason)


def _mismatch(key: str) -> VerificationError:
    return VerificationError(
        "signature_mismatch",
        f"no signature matches. Either this is the {key} of another endpoint, "
        "or the body is not the exact text that was sent.",
    )
