"""The signing keys of the provider's mock."""

import base64
import json
import secrets
from collections.abc import Mapping
from pathlib import Path
from typing import Literal

from .instances import openssl

Algorithm = Literal["RS256", "ES256"]


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Key:
    def __init__(self, folder: Path, algorithm: Algorithm) -> None:
        self.algorithm, self.id = algorithm, secrets.token_hex(4)
        self.file = folder / f"{self.id}.key"
        # A JSON Web Key (RFC 7517).
        self.public = {"kid": self.id, "alg": algorithm, "use": "sig"}
        if algorithm == "RS256":
            openssl("genrsa", "-out", self.file, "2048")
            modulus = openssl("rsa", "-in", self.file, "-noout", "-modulus").decode().partition("=")[2]
            self.public |= {"kty": "RSA", "n": base64url(bytes.fromhex(modulus)), "e": "AQAB"}
        else:
            openssl("ecparam", "-genkey", "-name", "prime256v1", "-noout", "-out", self.file)
            point = openssl("ec", "-in", self.file, "-pubout", "-outform", "DER")[-64:]
            self.public |= {"kty": "EC", "crv": "P-256", "x": base64url(point[:32]), "y": base64url(point[32:])}

    def token(self, claims: Mapping[str, object], header: Mapping[str, str]) -> str:
        """A signed JSON Web Token. `header` replaces entries of the usual one."""
        parts = ({"alg": self.algorithm, "kid": self.id, "typ": "JWT", **header}, claims)
        text = ".".join(base64url(json.dumps(part).encode()) for part in parts)
        signature = openssl("dgst", "-sha256", "-sign", self.file, given=text.encode())
        if self.algorithm == "ES256":
            # OpenSSL writes the two numbers as DER, and tokens have them side by side.
            end = 4 + signature[3]
            signature = b"".join(int.from_bytes(number).to_bytes(32) for number in (signature[4:end], signature[end + 2 :]))
        return f"{text}.{'' if header.get('alg') == 'none' else base64url(signature)}"
