"""Finds what is weak at a port. sslscan does most of it, and single handshakes cover what it cannot see."""

import re
import socket
import ssl
import subprocess
from dataclasses import dataclass
from xml.etree import ElementTree

from .certificates import new_file
from .configurations import configuration
from .programs import TIMEOUT, attempt

ADDRESS = "127.0.0.1"
# Only these are good: an ephemeral key exchange on a large curve, authenticated encryption with a whole tag, and hashes from SHA-256 on.
GOOD = {
    "protocol": r"tls1\.[23]",
    "cipher": r"TLS_(AES_(128|256)_GCM|CHACHA20_POLY1305)_SHA\d+|ECDHE-(ECDSA|RSA)-(AES(128|256)-GCM-SHA\d+|CHACHA20-POLY1305)",
    "group": r"x?25519|X25519MLKEM768|secp(256|384|521)r1 .*|P-(256|384|521)",
    "signature": r".*[_+](sha|SHA)(256|384|512)",
}
GROUPS = ["secp160r1", "secp224r1", "P-256"]
SIGNATURES = [f"{algorithm}+{digest}" for algorithm in ("ECDSA", "RSA") for digest in ("SHA1", "SHA224", "SHA256")]


@dataclass(frozen=True)
class Scan:
    # All that the port accepts, for each key of `GOOD`.
    accepted: dict[str, set[str]]
    renegotiates: bool
    compresses: bool

    def weaknesses(self) -> dict[str, set[str]]:
        found = {kind: {name for name in names if not re.fullmatch(GOOD[kind], name)} for kind, names in self.accepted.items()}
        found["feature"] = {name for name, is_on in (("renegotiation", self.renegotiates), ("compression", self.compresses)) if is_on}
        return {kind: names for kind, names in found.items() if names}


def accepts(port: int, *options: str) -> bool:
    """Tries one handshake of TLS 1.2. sslscan misses weak signatures and groups if the server also has TLS 1.3."""
    words = ["openssl", "s_client", "-connect", f"{ADDRESS}:{port}", "-tls1_2", "-cipher", "ECDHE:@SECLEVEL=0", *options]
    return "Peer signing digest" in attempt(*words, OPENSSL_CONF=configuration("empty")).stdout


def renegotiates(port: int) -> bool:
    """Whether the server begins a second handshake when a client of TLS 1.2 asks for one."""
    words = ["openssl", "s_client", "-connect", f"{ADDRESS}:{port}", "-tls1_2", "-state"]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as client:
        assert client.stdin and client.stderr
        # The client reads this command after the first handshake, and ends if the server refuses.
        print("R", file=client.stdin, flush=True)
        hellos = 0
        for line in client.stderr:
            hellos += "read server hello" in line
            if hellos == 2:
                client.kill()
                return True
    assert hellos == 1, "the first handshake has failed"
    return False


def compresses(port: int) -> bool:
    """Debian's OpenSSL cannot offer compression, so this adds DEFLATE to its hello, and reads the server's choice (RFC 5246, 7.4.1)."""
    context, output = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT), ssl.MemoryBIO()
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    try:
        context.wrap_bio(ssl.MemoryBIO(), output, server_hostname="localhost").do_handshake()
    except ssl.SSLWantReadError:
        hello = output.read()[9:]
    # The version and the random bytes take 34 bytes. The session and the ciphers follow, each after its length.
    ciphers = 35 + hello[34]
    methods = ciphers + 2 + int.from_bytes(hello[ciphers : ciphers + 2])
    hello = hello[:methods] + b"\2\1\0" + hello[methods + 2 :]
    message = b"\1" + len(hello).to_bytes(3) + hello
    with socket.create_connection((ADDRESS, port), TIMEOUT) as connection, connection.makefile("rb") as replies:
        connection.sendall(b"\x16\3\1" + len(message).to_bytes(2) + message)
        reply = replies.read(int.from_bytes(replies.read(5)[3:]))
    assert reply[0] == 2, "the server has sent no hello"
    return reply[4 + 35 + reply[4 + 34] + 2] != 0


def scan(port: int) -> Scan:
    report = new_file()
    words = ["sslscan", "--show-sigs", "--no-check-certificate", f"--timeout={TIMEOUT}", f"--xml={report}", f"{ADDRESS}:{port}"]
    # sslscan needs the lax settings to offer what is weak.
    done = attempt(*words, OPENSSL_CONF=configuration("lax"))
    assert done.returncode == 0, done.stdout
    found = ElementTree.parse(report)
    assert found.find(".//heartbleed[@vulnerable='1']") is None, done.stdout
    accepted = {
        "protocol": {f"{item.get('type')}{item.get('version')}" for item in found.iterfind(".//protocol[@enabled='1']")},
        "cipher": {item.attrib["cipher"] for item in found.iter("cipher")},
        "group": {item.attrib["name"] for item in found.iter("group")}
        | {item.attrib["curve"] for item in found.iterfind(".//cipher[@curve]")},
        "signature": {item.attrib["name"] for item in found.iter("connection-signature-algorithm")},
    }
    assert all(accepted.values()), f"sslscan has seen too little: {done.stdout}"
    # TLS 1.3 has neither renegotiation nor compression.
    if "tls1.2" not in accepted["protocol"]:
        return Scan(accepted, renegotiates=False, compresses=False)
    accepted["signature"] |= {signature for signature in SIGNATURES if accepts(port, "-sigalgs", signature)}
    accepted["group"] |= {group for group in GROUPS if accepts(port, "-groups", group)}
    return Scan(accepted, renegotiates(port), compresses(port))
