"""The sources of settings, which are the same as for the command line. See docs/administration/settings.md."""

import json
import os
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from . import config_file
from .errors import ConfigurationError


class Setting(NamedTuple):
    """A setting's value, the rank of its source (0 has the highest precedence), and the name of its source."""

    text: str
    rank: int
    origin: str


# The client file of the server that `starling setup` made on this machine.
MACHINE = Path("/etc/starling/client.json")


class Sources:
    """The sources of settings, in order of precedence."""

    def __init__(self, environment: Mapping[str, str], arguments: Mapping[str, str]) -> None:
        home = environment.get("XDG_CONFIG_HOME", "")
        self.folder = Path(home if home.startswith("/") else Path(environment.get("HOME") or Path.home(), ".config"), "starling")
        named = environment.get("STARLING_CONFIG")
        config = Path(named).expanduser() if named else self.folder / "config.yaml"
        if named and not config.exists():
            raise ConfigurationError(f"the config file {config} is not there (named by STARLING_CONFIG)")
        self.config = config
        self.layers: list[tuple[Mapping[str, str], str]] = [
            (arguments, "{} of connect"),
            ({name[9:].lower().replace("_", "-"): value for name, value in environment.items() if name.startswith("STARLING_")}, "{}"),
            (config_file.read(config) if config.exists() else {}, f"{{}} in {config}"),
            (self.context(), f"{{}} in {self.folder / 'context.json'}"),
            ({"client-file": str(MACHINE)} if os.access(MACHINE, os.R_OK) else {}, "{} of this machine"),
        ]
        login = self.saved("login.json")
        # A saved token is valid only for the cluster that issued it.
        if login and not self["token"] and not self["token-file"] and login.get("servers", "") == self.servers():
            self.layers.append((login, f"{{}} in {self.folder / 'login.json'}"))

    def context(self) -> dict[str, str]:
        """Returns the saved cluster, unless it is a demo that was killed."""
        context = self.saved("context.json")
        try:
            os.kill(int(context.get("pid", os.getpid())), 0)
        except ProcessLookupError:
            return {}
        except PermissionError:
            pass
        return context

    def servers(self) -> str:
        """Returns the servers' addresses. Empty if a client file overrides them, because saved addresses may belong to another cluster."""
        file, servers = self["client-file"], self["servers"]
        return servers.text if servers and not (file and file.rank < servers.rank) else ""

    def saved(self, name: str) -> dict[str, str]:
        """Reads a file that the command line saved for this user."""
        path = self.folder / name
        try:
            saved = json.loads(path.read_bytes())
            return {key: ",".join(value) if isinstance(value, list) else str(value) for key, value in saved.items() if value}
        except FileNotFoundError:
            return {}
        except (OSError, ValueError, AttributeError, TypeError):
            raise ConfigurationError(
                f"{path} cannot be read. Remove it; `starling demo` and `starling login` write such files again"
            ) from None

    def __getitem__(self, name: str) -> Setting | None:
        for rank, (values, origin) in enumerate(self.layers):
            if text := values.get(name):
                shown = f"STARLING_{name.upper().replace('-', '_')}" if rank == 1 else origin.format(name)
                # Relative paths in a config file are relative to that file.
                if rank == 2 and name.endswith("-file"):
                    text = str(self.config.parent / Path(text).expanduser())
                return Setting(text, rank, shown)
        return None

    def text(self, name: str) -> str:
        """Returns a setting, or an empty string if it is not set."""
        found = self[name]
        return found.text if found else ""

    def flag(self, name: str, standard: bool) -> bool:
        """Returns a yes-or-no setting, or `standard` if it is not set."""
        found = self[name]
        if not found:
            return standard
        if found.text.lower() not in ("yes", "true", "on", "1", "no", "false", "off", "0"):
            raise ConfigurationError(f"{found.origin} must be yes or no, not '{found.text}'")
        return found.text.lower() in ("yes", "true", "on", "1")

    def seconds(self, name: str, standard: float) -> float:
        """Returns a positive number of seconds, or `standard` if it is not set."""
        found = self[name]
        try:
            seconds = float(found.text) if found else standard
        except ValueError:
            seconds = 0.0
        if found and not 0 < seconds <= 86_400:
            raise ConfigurationError(f"{found.origin} must be a number of seconds above 0 and up to 86400, not '{found.text}'")
        return seconds
