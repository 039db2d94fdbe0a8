"""A process that starts and kills the runners of one place.

It is forked before the work begins, and has one thread. A later fork of the worker could inherit a lock that another thread holds, such as
that of standard error. It also kills its runner if the worker dies, because the job then goes to another worker.
"""

import contextlib
import gc
import os
import signal
import socket
import threading
import traceback
import weakref
from collections.abc import Callable
from multiprocessing.connection import Connection, Pipe

from .runner import Runner, flush

# A process learns of another's death when their connection closes. So no fork may keep a copy.
private: "weakref.WeakSet[Connection]" = weakref.WeakSet()


def close_private() -> None:
    for connection in [*private]:
        connection.close()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=close_private)


class Keeper:
    """The worker's handle of a keeper. Any thread may use it."""

    def __init__(self, function: Callable[..., object]) -> None:
        self.function, self.lock = function, threading.RLock()
        self.runner: Connection | None = None
        self.runner_pid = 0
        self.launch()

    def launch(self) -> None:
        self.control, there = Pipe()
        private.add(self.control)
        with there:
            self.pid = fork(lambda: keep(there, self.function))

    def idle_runner(self) -> Connection | None:
        """Returns the runner of the last job, unless it has died since."""
        runner = self.runner
        return runner if runner and not runner.poll() else None

    def start(self) -> Connection:
        """Returns the connection to a new runner."""
        with self.lock:
            self.kill()
            if self.control.poll():
                # Somebody has killed the keeper.
                self.close()
                self.launch()
            here, there = Pipe()
            private.update((here, there))
            with there, as_socket(self.control) as control:
                socket.send_fds(control, [b"+"], [there.fileno()])
                self.runner_pid = self.control.recv()
            self.runner = here
            return here

    def interrupt(self) -> None:
        """Raises `TimeLimitExceeded` in the function, and asks the processes that it has started to end."""
        if self.runner:
            with contextlib.suppress(ProcessLookupError, PermissionError):
                os.kill(self.runner_pid, signal.SIGURG)
                os.killpg(self.runner_pid, signal.SIGTERM)

    def kill(self) -> str:
        """Kills the runner with its process group, waits for it, and says how it has ended."""
        with self.lock:
            runner, self.runner = self.runner, None
            if runner:
                try:
                    self.control.send(None)
                    code = self.control.recv()
                    return f"was ended by signal {-code}" if code < 0 else f"exited with status {code}"
                except (EOFError, OSError):
                    kill_group(self.runner_pid)
            return "died"

    def close(self) -> None:
        with self.lock:
            self.kill()
            self.control.close()
            # The program may wait for all its children by itself.
            with contextlib.suppress(ChildProcessError):
                os.waitpid(self.pid, 0)


def keep(control: Connection, function: Callable[..., object]) -> None:
    """Starts a runner for each connection that the worker sends, and kills it at the next message. Ends with the worker."""
    private.add(control)
    # The worker's garbage must not be finalized here: it may close what the worker still uses.
    gc.freeze()
    signal.set_wakeup_fd(-1)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    signal.signal(signal.SIGTERM, signal.SIG_IGN)

    def run() -> None:
        private.add(connection)
        Runner(connection, function).serve()

    while True:
        with as_socket(control) as worker:
            if not (descriptors := socket.recv_fds(worker, 1, 1)[1]):
                return
        with Connection(descriptors[0]) as connection:
            os.set_inheritable(connection.fileno(), False)
            pid = fork(run)
        try:
            control.send(pid)
            control.recv()
        finally:
            kill_group(pid)
            # Until this wait, no other process can get the runner's id.
            status = os.waitpid(pid, 0)[1]
        control.send(os.waitstatus_to_exitcode(status))


def as_socket(connection: Connection) -> socket.socket:
    copy = socket.socket(fileno=os.dup(connection.fileno()))
    # The program's default timeout for sockets would also apply to the original.
    copy.setblocking(True)
    return copy


def fork(main: Callable[[], None]) -> int:
    """Runs `main` in a process with a session of its own, which Ctrl-C does not reach. Returns its id."""
    flush()
    if pid := os.fork():
        return pid
    try:
        os.setsid()
        with contextlib.suppress(EOFError, ConnectionError):
            main()
    except Exception:
        traceback.print_exc()
    finally:
        # The worker's `finally` blocks and exit handlers must not run here.
        os._exit(0)


def kill_group(pid: int) -> None:
    # A new process may not lead its group yet.
    for kill in (os.kill, os.killpg):
        with contextlib.suppress(ProcessLookupError, PermissionError):
            kill(pid, signal.SIGKILL)
