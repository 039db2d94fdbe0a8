"""The disk, the clock, the links and the resolver of one server. Preloaded libraries fake their faults, so no scene needs root."""

import ctypes
import mmap
import subprocess
from collections.abc import Collection
from ipaddress import IPv4Address
from pathlib import Path

from disk import Disk, build_library
from servers import Server

SUPPORT = Path(__file__).resolve().parents[2] / "Support"
SOURCES = (SUPPORT / "SlowDisk/slow_disk.c", SUPPORT / "WrongClock/wrong_clock.c", Path(__file__).with_name("machine_faults.c"))
CUT, REAL_SPACE = -1, -1
SITE_NAME = "social.club.example"
# The library knows the addresses from 127.0.0.0 on, by their last number.
HOSTS = 32


def build_libraries(folder: Path) -> list[Path]:
    """Returns them in the order for LD_PRELOAD. The first one passes each sync on to the second."""
    libraries = [build_library(folder)]
    for source in SOURCES:
        libraries.append(folder / f"{source.stem}.so")
        subprocess.run(["clang", "-shared", "-fPIC", "-O1", "-Wall", "-o", libraries[-1], source], check=True)
    return libraries


def host_number(address: str) -> int:
    number = int(IPv4Address(address)) - int(IPv4Address("127.0.0.0"))
    assert number in range(HOSTS), f"the library cannot fake {address}"
    return number


class Dial:
    """A number in a file that running servers have mapped."""

    def __init__(self, file: Path) -> None:
        self.file = file
        file.touch()
        self.set(0)

    def set(self, number: int) -> None:
        with self.file.open("r+") as file:
            file.write(f"{number:<20}")


class Faults(ctypes.Structure):
    _fields_ = (
        ("free_mebibytes", ctypes.c_int),
        ("links", ctypes.c_int * (1 << 16)),
        ("named_hosts", ctypes.c_uint32),
        ("closed_ports", ctypes.c_int * HOSTS),
    )


class Machine:
    def __init__(self, server: Server, libraries: list[Path]) -> None:
        self.libraries = libraries
        self.files = Disk(server.data, libraries[0])
        self.sync_milliseconds = Dial(server.data.with_suffix(".sync"))
        self.seconds_ahead = Dial(server.data.with_suffix(".ahead"))
        self.control = server.data.with_suffix(".faults")
        with self.control.open("w+b") as file:
            file.truncate(ctypes.sizeof(Faults))
            self.faults = Faults.from_buffer(mmap.mmap(file.fileno(), 0))
        self.leave_free(REAL_SPACE)

    @property
    def environment(self) -> dict[str, str]:
        files = {"SYNC_MILLISECONDS": self.sync_milliseconds.file, "CLOCK_AHEAD": self.seconds_ahead.file, "MACHINE_FAULTS": self.control}
        preloaded = {"LD_PRELOAD": " ".join(map(str, self.libraries)), "SITE_NAME": SITE_NAME}
        return self.files.environment | {name: str(path) for name, path in files.items()} | preloaded

    def leave_free(self, mebibytes: int) -> None:
        self.faults.free_mebibytes = mebibytes

    def set_link(self, to: Server, milliseconds: int) -> None:
        """Delays this server's messages to another one, or drops them with `CUT`."""
        self.faults.links[to.peer_port] = milliseconds

    def set_web_port(self, of: Server, is_open: bool) -> None:
        """Lets this server connect to the pages of another one, or refuses that, as the other machine's firewall would."""
        self.faults.closed_ports[host_number(of.host)] = 0 if is_open else of.web_port

    def resolve_name(self, addresses: Collection[str]) -> None:
        assert addresses, "a server whose name has no address would ask real name servers"
        self.faults.named_hosts = sum({1 << host_number(address) for address in addresses})
