"""Pages whose requests are lost, slow or refused. Tests/DeadMachine measures the same with machines that really die."""

import contextlib
import socket
import threading
import time
from urllib.parse import urlsplit

from playwright.sync_api import expect

from browsing import say

REFUSAL = b'<div class="error"><h1>Too busy right now</h1></div>'


class Relay:
    """Leads to a server. `faults` names what happens to the next request with this method and path: "lost", "slow" or "busy"."""

    def __init__(self, server: str) -> None:
        place = urlsplit(server)
        self.server = (place.hostname, place.port)
        self.faults: dict[str, str] = {}
        self.requests: list[tuple[str, float]] = []
        self.socket = socket.create_server(("127.0.0.1", 0))
        self.address = f"http://127.0.0.1:{self.socket.getsockname()[1]}"
        threading.Thread(target=self.accept, daemon=True).start()

    def times(self, start: str) -> list[float]:
        return [moment for line, moment in self.requests if line.startswith(start)]

    def accept(self) -> None:
        with contextlib.suppress(OSError):
            while True:
                browser, server, state = self.socket.accept()[0], socket.create_connection(self.server), {"fault": ""}
                for way in (self.carry_requests, self.carry_answers):
                    threading.Thread(target=way, args=(browser, server, state), daemon=True).start()

    def carry_requests(self, browser: socket.socket, server: socket.socket, state: dict[str, str]) -> None:
        with contextlib.suppress(OSError):
            while data := browser.recv(65_536):
                if data.startswith((b"GET ", b"POST ")):
                    line = data.partition(b" HTTP/")[0].decode()
                    self.requests.append((line, time.monotonic()))
                    state["fault"] = self.faults.pop(line, "")
                    if state["fault"] == "busy":
                        head = b"HTTP/1.1 503 Busy\r\nRetry-After: 3\r\nConnection: close\r\nContent-Length: %d\r\n\r\n" % len(REFUSAL)
                        browser.sendall(head + REFUSAL)
                if state["fault"] not in ("lost", "busy"):
                    server.sendall(data)
            server.shutdown(socket.SHUT_WR)

    def carry_answers(self, browser: socket.socket, server: socket.socket, state: dict[str, str]) -> None:
        with contextlib.suppress(OSError):
            while data := server.recv(65_536):
                if state["fault"] == "slow":
                    self.wait_for_question()
                    state["fault"] = ""
                browser.sendall(data)
            # A dead machine closes nothing.
            if not state["fault"]:
                browser.shutdown(socket.SHUT_WR)

    def wait_for_question(self) -> None:
        """Returns when the page has had the time to learn that its request has arrived."""
        while not self.times("GET /arrived"):
            time.sleep(0.05)
        time.sleep(1)


def get_past_faults(context, server: str) -> None:
    """context: a browser in which somebody is signed in."""
    relay = Relay(server)
    page = context.new_page()
    page.goto(f"{relay.address}/latest")
    page.evaluate("navigator.serviceWorker.ready.then(() => {})")

    # A slow page is requested once, and a lost request is repeated.
    for fault, path, count in (("slow", "/about", 1), ("lost", "/home", 2)):
        relay.faults[f"GET {path}"] = fault
        page.locator(f'a[href="{path}"]:visible').first.click()
        expect(page).to_have_url(relay.address + path)
        assert len(relay.times(f"GET {path}")) == count, relay.requests

    # A busy server gets the post again when it has asked for it. Meanwhile the text stays, and the page says why.
    page.goto(f"{relay.address}/latest")
    relay.faults["POST /posts"] = "busy"
    say(page, "Refused at first")
    expect(page.locator(".post-form .sending")).to_contain_text("Too busy right now – keep this page open")
    expect(page.locator("#message")).to_have_value("Refused at first")
    expect(page.locator("article", has_text="Refused at first")).to_be_visible()
    refused, repeated, *_ = relay.times("POST /posts")
    assert repeated - refused >= 3, repeated - refused

    # A lost post is sent again, without the long wait after which the page says so.
    relay.faults["POST /posts"] = "lost"
    say(page, "Lost at first")
    expect(page.locator("article", has_text="Lost at first")).to_have_count(1)
    lost, repeated = relay.times("POST /posts")[-2:]
    assert repeated - lost < 15, repeated - lost
    page.close()
    relay.socket.close()
