"""Keys and certificates, as people make them with openssl."""

import itertools
import shutil
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from .programs import HOST, run

# The commands of openssl that make a key.
KINDS = {
    "P-256": "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256",
    "P-384": "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384",
    "P-521": "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-521",
    "secp256k1": "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:secp256k1",
    "explicit P-256": "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -pkeyopt ec_param_enc:explicit",
    "Ed25519": "genpkey -algorithm ED25519",
    "Ed448": "genpkey -algorithm ED448",
    "RSA-1024": "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:1024",
    "RSA-2048": "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048",
    "RSA-4096": "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:4096",
    "RSA-PSS": "genpkey -algorithm RSA-PSS -pkeyopt rsa_keygen_bits:2048",
    "DSA": "dsaparam -genkey -noout",
}
numbers = itertools.count(1)


@dataclass(frozen=True)
class Identity:
    certificate: Path
    key: Path

    def copy_to(self, other: "Identity") -> None:
        """Replaces each file at once, so that a server never reads half of one."""
        for source, target in ((self.key, other.key), (self.certificate, other.certificate)):
            Path(shutil.copyfile(source, target.with_suffix(".new"))).replace(target)


def new_file() -> Path:
    return Path(f"made-{next(numbers)}").absolute()


def openssl(words: str, *more: str | Path) -> Path:
    """Returns the file that the command has written."""
    made = new_file()
    run("openssl", *words.split(), "-out", made, *more)
    return made


@cache
def key(kind: str, owner: str) -> Path:
    """The same key for the same arguments, because RSA keys are slow to make."""
    return openssl(KINDS[kind], *(["2048"] if kind == "DSA" else []))


@cache
def authority(kind: str, usage: str = "keyCertSign", by: Identity | None = None) -> Identity:
    own = key(kind, "intermediate" if by else "authority")
    issuer = ["-CA", by.certificate, "-CAkey", by.key] if by else []
    words = f"req -x509 -days 30 -config /dev/null -subj /CN=authority-{next(numbers)} -addext basicConstraints=critical,CA:TRUE"
    return Identity(openssl(f"{words} -addext keyUsage=critical,{usage}", "-key", own, *issuer), own)


def issue(kind: str, by: Identity, name: str = f"DNS:{HOST}", digest: str | None = None) -> Identity:
    """A server's certificate for one alternative name."""
    own = key(kind, "server")
    extensions = [f"subjectAltName={name}", "basicConstraints=critical,CA:FALSE", "extendedKeyUsage=serverAuth,clientAuth"]
    words = [word for extension in extensions for word in ("-addext", extension)] + ([f"-{digest}"] if digest else [])
    issuer = ["-CA", by.certificate, "-CAkey", by.key]
    return Identity(openssl("req -x509 -days 30 -config /dev/null -subj /CN=server", "-key", own, *issuer, *words), own)
