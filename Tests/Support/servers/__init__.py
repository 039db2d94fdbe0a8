"""Starts and visits real servers for the checks that look at Starling from outside: see README.md."""

from .cluster import NAMES, Cluster
from .demo import start_demo
from .ports import CLIENT_OFFSET, HTTP_OFFSET, RECORDED_PORTS, Ports, free_ports
from .process import Process, kill_all, stop_all, tail
from .program import NODE_OPTIONS, Program, clean_environment
from .server import BROKEN, Response, Server
from .totals import finish
from .waiting import PATIENCE, Failed, wait_until

__all__ = [
    "BROKEN", "CLIENT_OFFSET", "HTTP_OFFSET", "NAMES", "NODE_OPTIONS", "PATIENCE", "RECORDED_PORTS", "Cluster", "Failed", "Ports",
    "Process", "Program", "Response", "Server", "clean_environment", "finish", "free_ports", "kill_all", "start_demo", "stop_all",
    "tail", "wait_until",
]  # fmt: skip
