"""Finds the cluster as the command line does: from arguments, the environment, the config file, or a saved demo or login."""

import json
import os
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any, NamedTuple, Self

from .errors import ConfigurationError
from .sources import Setting, Sources

UNKNOWN = (
    "no cluster is known. Start `starling demo`, which saves its own for you, name a client file with STARLING_CLIENT_FILE, "
    'or give an address: connect("http://127.0.0.1:7480")'
)


class Listed(NamedTuple):
    """A server in a client file. Missing values are empty."""

    client: str
    http: str
    key: str
    tls_name: str = ""


@dataclass(frozen=True)
class Settings:
    """The cluster to connect to, and the client's credentials."""

    # The addresses that the user gave. If empty, all listed servers are used.
    named: Sequence[str]
    # The source of those addresses, for messages.
    origin: str
    # The HTTP address from the setting `web`, or empty.
    web: str
    listed: Sequence[Listed]
    # The cluster's id, or 0 to accept any cluster.
    cluster: int
    token: str
    is_encrypted: bool
    request_timeout: float

    @classmethod
    def read(cls, json: dict[str, Any]) -> Self:
        """Decodes the result of `json`."""
        json["listed"] = [Listed(*server) for server in json["listed"]]
        return cls(**json)

    def json(self) -> dict[str, Any]:
        """Encodes the settings for another process."""
        return asdict(self)

    def http(self) -> list[str]:
        """Returns the addresses of the HTTP API. Raises `ConfigurationError` if they are not known."""
        if self.web:
            return [self.web]
        pages = {server.client: server.http for server in self.listed}
        # Arguments of `connect` are HTTP addresses, but STARLING_SERVERS has the addresses for native clients.
        is_argument = self.origin == ARGUMENT
        found = [pages.get(address) or (address if is_argument or "://" in address else "") for address in self.named or pages]
        if missing := [address for address, http in zip(self.named or pages, found, strict=True) if not http]:
            raise ConfigurationError(
                f"the HTTP address of server {missing[0]} is not known. Name it with STARLING_WEB, or "
                'the cluster\'s client file with STARLING_CLIENT_FILE; or connect by ZeroMQ: connect(transport="zeromq")'
            )
        return found

    def native(self) -> list[tuple[str, str]]:
        """Returns the addresses for native clients, with their public keys. Raises `ConfigurationError` if a key is missing."""
        keys = {server.client: server.key for server in self.listed}
        found = [(address, keys.get(address, "")) for address in self.named or keys]
        if not self.is_encrypted:
            return [(address, "") for address, _ in found]
        if missing := [address for address, key in found if len(key) != KEY]:
            raise ConfigurationError(
                f"the public key of server {missing[0]} is not known. Name the cluster's client file with STARLING_CLIENT_FILE, or set "
                "STARLING_CURVE=no if its servers run unencrypted",
                "missing-key",
            )
        return found


ARGUMENT = "servers of connect"
# The length of a public key in Z85.
KEY = 40


def find(
    servers: Sequence[str] = (),
    client_file: str | os.PathLike[str] | None = None,
    token: str | None = None,
    environment: Mapping[str, str] = os.environ,
) -> Settings:
    """Collects the settings. If one is missing, raises a `ConfigurationError` that says how to set it."""
    sources = Sources(environment, {"servers": ",".join(servers), "client-file": str(client_file or ""), "token": token or ""})
    file, named, web = sources["client-file"], sources["servers"], sources["web"]
    if not (file or named or web):
        raise ConfigurationError(UNKNOWN, "no-cluster")
    # A client file overrides servers that were set with the same or a lower precedence.
    if file and named and file.rank <= named.rank:
        named = None
    cluster, listed = 0, list[Listed]()
    if file:
        try:
            cluster, listed = read_client_file(file)
        except ConfigurationError:
            # The client file of a deleted demo does not matter if the user has named other servers.
            if not (named or web):
                raise
    return Settings(
        named=named.text.replace(" ", "").split(",") if named else [],
        origin=named.origin if named else "",
        web=web.text if web and not servers else "",
        listed=listed,
        cluster=cluster if listed and not (named and named.text not in {server.client for server in listed}) else 0,
        token=read_token(sources),
        is_encrypted=sources.flag("curve", True),
        request_timeout=sources.seconds("request-timeout", 10.0),
    )


def read_client_file(file: Setting) -> tuple[int, list[Listed]]:
    """Returns the cluster's id and its servers."""
    path = Path(file.text).expanduser()
    try:
        plan: Any = json.loads(path.read_bytes())
        servers = [Listed(server["client"], server.get("http") or "", server.get("publicKey") or "") for server in plan["servers"]]
        if isinstance(name := plan.get("tlsName"), str):
            servers = [server._replace(http=server.http and f"https://{server.http}", tls_name=name) for server in servers]
        cluster = int(plan["cluster"], 16)
    except FileNotFoundError:
        raise ConfigurationError(f"the client file {path} is not there (from {file.origin}). Has its cluster been removed?") from None
    except OSError as error:
        raise ConfigurationError(f"the client file {path} (from {file.origin}) cannot be read: {error.strerror}") from None
    except (ValueError, KeyError, TypeError, AttributeError):
        told = f"{path} (from {file.origin}) is not the client file that `starling cluster plan` writes"
        raise ConfigurationError(told) from None
    if not servers:
        raise ConfigurationError(f"the client file {path} names no server")
    return cluster, servers


def read_token(sources: Sources) -> str:
    """Returns the access token, or an empty string for an anonymous client."""
    token, file = sources["token"], sources["token-file"]
    if file and (not token or file.rank < token.rank):
        try:
            token = Setting(Path(file.text).expanduser().read_text(encoding="utf-8").strip(), file.rank, f"the token file {file.text}")
        except (OSError, ValueError) as error:
            raise ConfigurationError(f"the token file {file.text} (from {file.origin}) cannot be read: {error}") from None
    if not token:
        return ""
    if not token.text or not token.text.isprintable() or len(token.text.split()) != 1 or len(token.text.encode()) > 4096:
        raise ConfigurationError(f"{token.origin}: expected only a token, without white space; `starling admin token create` prints one")
    return token.text
