"""What must happen with each kind and form of key. A text is the reason that the refusal must give, and `WORKS` means no refusal."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from .certificates import key, new_file, openssl

WORKS = ""


def rewritten(words: str) -> Callable[[Path], Path]:
    return lambda file: openssl(words, "-in", file)


def edited(change: Callable[[bytes], bytes]) -> Callable[[Path], Path]:
    def edit(file: Path) -> Path:
        made = new_file()
        made.write_bytes(change(file.read_bytes()))
        return made

    return edit


@dataclass(frozen=True)
class Row:
    kind: str
    # The outcome wherever Starling reads the private key: as a member's key, as the key for browsers, and in `cert node`.
    private: str = WORKS
    # The outcome if another program has issued a member's certificate with this key. Starling then sees only the public key.
    public: str = WORKS
    # A server warns if some browsers refuse its key.
    warning: str = ""
    form: str = ""
    # Turns the file of a key in PKCS #8 into this form.
    convert: Callable[[Path], Path] = lambda file: file

    def __str__(self) -> str:
        return f"{self.kind} {self.form}".strip()


ROWS = [
    Row("P-256"),
    Row("P-384"),
    Row("P-521", warning="Chromium"),
    Row("Ed25519", warning="Chromium"),
    Row("RSA-2048"),
    Row("RSA-4096"),
    Row("RSA-1024", "has 1024 bits", public="too weak"),
    Row("secp256k1", "secp256k1"),
    Row("Ed448", "Ed448"),
    Row("RSA-PSS", "RSA-PSS"),
    Row("DSA", "DSA"),
    Row("explicit P-256", "explicit", public="explicit"),
    Row("P-256", form="in SEC 1", convert=rewritten("pkey -traditional")),
    Row("P-256", form="in SEC 1 and DER", convert=rewritten("pkey -outform DER")),
    Row("P-256", form="in PKCS #8 and DER", convert=rewritten("pkcs8 -topk8 -nocrypt -outform DER")),
    Row("P-256", form="with a compressed point", convert=rewritten("ec -conv_form compressed")),
    Row("P-256", form="without its point", convert=rewritten("ec -no_public")),
    Row("P-256", form="with explicit parameters only in the key", convert=rewritten("ec -param_enc explicit")),
    Row("Ed25519", warning="Chromium", form="in DER", convert=rewritten("pkey -outform DER")),
    Row("RSA-2048", form="in PKCS #1", convert=rewritten("pkey -traditional")),
    Row("RSA-2048", form="in PKCS #1 and DER", convert=rewritten("rsa -traditional -outform DER")),
    Row("P-256", form="with CRLF", convert=edited(lambda text: text.replace(b"\n", b"\r\n"))),
    Row("P-256", form="with a BOM", convert=edited(lambda text: b"\xef\xbb\xbf" + text)),
    Row("P-256", "has a password", form="encrypted", convert=rewritten("pkey -aes256 -passout pass:x")),
    Row("P-256", "has a password", form="encrypted in DER", convert=rewritten("pkcs8 -topk8 -passout pass:x -outform DER")),
    Row("RSA-2048", "has a password", form="encrypted in PKCS #1", convert=rewritten("rsa -traditional -aes256 -passout pass:x")),
    Row("P-256", "key of", form="of another certificate", convert=lambda _: key("P-256", "stranger")),
    Row("P-256", "key of", form="replaced by an RSA key", convert=lambda _: key("RSA-2048", "server")),
]
