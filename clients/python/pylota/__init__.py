"""Sends events to a Pylota service, and verifies the webhooks that it sends."""

from ._client import Pylota
from ._errors import PylotaError, VerificationError
from ._signatures import challenge_response
from ._verify import verify

__all__ = ["Pylota", "PylotaError", "VerificationError", "challenge_response", "verify"]
__version__ = "0.0.0-release"
