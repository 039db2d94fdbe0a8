"""A real browser at a phone's width, without JavaScript."""

import itertools
from collections.abc import Iterator
from contextlib import contextmanager
from urllib.parse import urlsplit

from playwright.sync_api import Browser, Route, sync_playwright

from browsing import PATIENCE, launch

from .balancer import Balancer
from .site import Site
from .visitor import require

WIDTH = 390


class Journey:
    """Numbers the screens of all its phones."""

    def __init__(self, site: Site, name: str, browser: Browser, balancer: Balancer) -> None:
        self.site, self.name, self.browser, self.balancer = site, name, browser, balancer
        self.numbers = itertools.count(1)


class Phone:
    def __init__(self, journey: Journey) -> None:
        self.journey = journey
        device = journey.browser.new_context(viewport={"width": WIDTH, "height": 844}, base_url=journey.site.address)
        self.page = device.new_page()
        self.page.set_default_timeout(PATIENCE)
        self.scripts: list[str] = []
        self.page.on("request", lambda request: self.scripts.append(request.url) if request.resource_type == "script" else None)
        self.debugger = device.new_cdp_session(self.page)
        self.allow_scripts(False)

    def allow_scripts(self, are_allowed: bool) -> None:
        self.debugger.send("Emulation.setScriptExecutionDisabled", {"value": not are_allowed})

    def forbid_scripts_from(self, pattern: str) -> None:
        """They end when the browser next asks for such an address."""

        def forbid(route: Route) -> None:
            self.allow_scripts(False)
            route.continue_()

        self.page.route(pattern, forbid, times=1)

    def see(self, screen: str, *texts: str) -> None:
        """The screen shows these texts, and fits the phone."""
        self.page.wait_for_load_state()
        if folder := self.journey.site.screenshots:
            self.page.screenshot(path=folder / f"{self.journey.name}-{next(self.journey.numbers):02}-{screen}.png", full_page=True)
        shown = self.page.locator("body").inner_text()
        require(all(text in shown for text in texts), f"the screen {screen} at {self.page.url} lacks one of {texts}: {shown}")
        if self.page.url.startswith(address := self.journey.site.address):
            require(self.page.evaluate("document.documentElement.scrollWidth") <= WIDTH, f"the screen {screen} is wider than the phone")
            require(not any(script.startswith(address) for script in self.scripts), f"scripts have run: {self.scripts}")

    def expect_path(self, path: str) -> None:
        require(urlsplit(self.page.url).path == path, f"the browser is at {self.page.url}, not at {path}")

    def type(self, field: str, text: str) -> None:
        self.page.locator(f"main [name={field}]:visible").first.fill(text)

    def press(self, label: str) -> None:
        """Uses a link or a button by keyboard, and waits for the next page."""
        main = self.page.locator("main")
        control = main.get_by_role("button", name=label).or_(main.get_by_role("link", name=label)).first
        require(control.count(), f"{self.page.url} has no link or button {label!r}: {main.inner_text()}")
        with self.page.expect_navigation():
            control.press("Enter")


@contextmanager
def journey(site: Site, name: str) -> Iterator[Journey]:
    with Balancer(site.port, site.cluster.servers.values()) as balancer, sync_playwright() as playwright, launch(playwright) as browser:
        yield Journey(site, name, browser, balancer)
