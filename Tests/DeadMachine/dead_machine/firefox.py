"""A person with an open page in Debian's Firefox, which Playwright cannot drive. This speaks Firefox's own protocol, Marionette."""

import json
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from servers import Failed

from .site import ADDRESS, FORM_IS_ANSWERED, PATIENCE, SEND_FORM, WORKER_IS_READY, Site, wait_until


class Firefox:
    def __init__(self, port: int) -> None:
        self.line = socket.create_connection(("127.0.0.1", port), timeout=120).makefile("rwb")
        self.receive()
        self.call("WebDriver:NewSession", acceptInsecureCerts=True, pageLoadStrategy="none")

    def receive(self) -> Any:
        length = b"".join(iter(lambda: self.line.read(1) or b":", b":"))
        return json.loads(self.line.read(int(length)))

    def call(self, command: str, **parameters: object) -> Any:
        """Returns None if the command fails, as a script does while its page is replaced."""
        message = json.dumps([0, 1, command, parameters]).encode()
        self.line.write(b"%d:%s" % (len(message), message))
        self.line.flush()
        return (self.receive()[3] or {}).get("value")

    def evaluate(self, expression: str) -> Any:
        return self.call("WebDriver:ExecuteScript", script=f"return {expression}", args=[])

    def wait_for(self, path: str) -> None:
        is_there = f"location.pathname === '{path}' && !!document.querySelector('footer') && !document.getElementById('offline')"
        try:
            wait_until(lambda: self.evaluate(is_there), f"Firefox shows {path}", PATIENCE)
        except Failed as error:
            raise Failed(f"{error}; it shows {self.evaluate('[location.pathname, document.title]')}") from None

    def click(self, path: str) -> float:
        began = time.monotonic()
        self.evaluate(f"""document.querySelector('a[href="{path}"]').click()""")
        self.wait_for(path)
        return time.monotonic() - began


@contextmanager
def open_page() -> Iterator[Firefox]:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as profile:
        # The preferences for automation would change how Firefox connects.
        Path(profile, "user.js").write_text('user_pref("remote.prefs.recommended", false);\nuser_pref("marionette.port", 0);\n')
        command = ["firefox-esr", "--headless", "--marionette", "--profile", profile, "about:blank"]
        with subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as process:
            try:
                port = Path(profile, "MarionetteActivePort")
                wait_until(lambda: port.exists() and port.read_text().strip(), "Firefox has started")
                firefox = Firefox(int(port.read_text()))
                firefox.call("WebDriver:Navigate", url=f"{ADDRESS}/about")
                firefox.wait_for("/about")
                yield firefox
            finally:
                process.terminate()


@contextmanager
def page_of_dead_machine(site: Site, reading: float) -> Iterator[Firefox]:
    """reading: the seconds between the last click and the machine's death."""
    with open_page() as firefox:
        assert firefox.evaluate(WORKER_IS_READY), "the page has installed no service worker"
        firefox.click("/")
        wait_until(site.connections, "Firefox is connected to the victim", 5)
        time.sleep(reading)
        site.kill()
        yield firefox


def click(site: Site, reading: float) -> float:
    with page_of_dead_machine(site, reading) as firefox:
        return firefox.click("/about")


def form_after_reading(site: Site) -> float:
    with page_of_dead_machine(site, reading=4) as firefox:
        began = time.monotonic()
        firefox.evaluate(SEND_FORM)
        wait_until(lambda: firefox.evaluate(FORM_IS_ANSWERED), "the form is answered", PATIENCE)
        return time.monotonic() - began
