"""Machines that sleep, and cables that are cut."""

import contextlib
import signal
import socket
import subprocess
import threading
import time
from pathlib import Path

COMPILING = threading.Lock()


class Sleep:
    """Stops a player, whose monotonic clock stands still meanwhile, as on a machine that sleeps."""

    def __init__(self, folder, name):
        self.file, library = folder / f"{name}.slept", folder / "suspend.so"
        self.file.write_bytes(bytes(8))
        with COMPILING:
            if not library.exists():
                subprocess.run(["clang", "-shared", "-fPIC", "-o", library, Path(__file__).with_name("suspend.c"), "-ldl"], check=True)
        self.environment = {"LD_PRELOAD": str(library), "SLEPT": str(self.file)}

    @contextlib.contextmanager
    def of(self, player):
        """While the block runs."""
        player.process.send_signal(signal.SIGSTOP)
        began = time.monotonic()
        try:
            yield
        finally:
            with self.file.open("r+b") as file:
                file.write(int(time.monotonic() - began).to_bytes(8, "little"))
            player.process.send_signal(signal.SIGCONT)


class Cable:
    """Forwards connections to a server of this machine until it is cut. Then nobody hears anything, not even that.

    Other tests kill each server meanwhile, so it takes the first of the ports at which one listens.
    """

    def __init__(self, ports):
        self.ports, self.is_cut, self.sockets = ports, False, []
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                near = self.listener.accept()[0]
                self.sockets.append(near)
                if not self.is_cut:
                    self.connect(near)

    def connect(self, near):
        for port in self.ports:
            with contextlib.suppress(OSError):
                far = socket.create_connection(("127.0.0.1", port))
                self.sockets.append(far)
                for ends in ((near, far), (far, near)):
                    threading.Thread(target=self.forward, args=ends, daemon=True).start()
                return

    def forward(self, source, target):
        with contextlib.suppress(OSError):
            while data := source.recv(1 << 16):
                if self.is_cut:
                    return
                target.sendall(data)
        # A server that is killed resets its connections. The client must hear of that, too.
        if not self.is_cut:
            with contextlib.suppress(OSError):
                target.shutdown(socket.SHUT_WR)

    def repair(self):
        """New connections work again, and old ones break."""
        self.is_cut = False
        self.break_off()

    def break_off(self):
        for end in self.sockets:
            end.close()
        self.sockets = []

    def close(self):
        self.listener.close()
        self.break_off()
