"""One member's visit on a phone, for script/bench taps. It needs a Python with Playwright, so it is a process of its own.
It reads a `Visit` from a JSON file, and prints the span of each step as JSON."""

import json
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from playwright.sync_api import sync_playwright

from taps_steps import ANSWER, ANSWER_ON_ITS_PAGE, FIRST_VISIT, GROUP, LIKE, MESSAGE, REPEATED_VISIT, TAP, TAP_AT_ONCE, Visit

CHROMIUM = "/usr/bin/chromium-headless-shell"
PATIENCE_MILLISECONDS = 60_000
Span = tuple[float, float]  # milliseconds since 1970


class Phone:
    def __init__(self, context: Any, visit: Visit) -> None:
        self.visit, self.page = visit, context.new_page()
        self.devtools = context.new_cdp_session(self.page)

    @contextmanager
    def slowed(self) -> Iterator[None]:
        """Chromium's throttling keeps a core busy, so it is on only while a step is timed."""
        self.devtools.send("Emulation.setCPUThrottlingRate", {"rate": self.visit.slowdown})
        yield
        self.devtools.send("Emulation.setCPUThrottlingRate", {"rate": 1})

    def times(self) -> Span:
        """When the step began, and when its result was drawn."""
        self.page.wait_for_function("() => sessionStorage.shown", polling=100)
        touched, shown = map(float, self.page.evaluate("[sessionStorage.touched, sessionStorage.shown]"))
        return touched, shown

    def open(self, path: str) -> None:
        self.page.goto(self.visit.site + path)

    def arrive(self) -> Span:
        self.page.goto("about:blank")
        with self.slowed():
            self.open("/home#visit")
            return self.times()

    def read(self, selector: str) -> None:
        """The finger's target comes into view first, because scrolling may cause requests."""
        self.page.locator(selector).scroll_into_view_if_needed()
        self.page.wait_for_timeout(1000 * self.visit.reading_seconds)

    def tap(self, selector: str, awaited: str, text: str = "") -> Span:
        if self.page.locator(awaited, has_text=text).count():
            raise SystemExit(f"the page has {awaited} before the tap")
        self.page.evaluate("(one) => { delete sessionStorage.shown; sessionStorage.awaited = one; }", json.dumps([awaited, text]))
        with self.slowed():
            self.page.locator(selector).tap()
            return self.times()

    def follow(self, link: str, awaited: str, *, after_reading: bool = True) -> Span:
        if after_reading:
            self.read(link)
        span = self.tap(link, awaited)
        self.page.wait_for_load_state()
        return span

    def store(self, button: str, action: str, awaited: str, text: str = "") -> Span:
        """A page may show a choice before a server has it. So the time also runs until the response to the form has arrived."""
        self.read(button)
        with self.page.expect_response(lambda one: one.request.method == "POST" and urlsplit(one.url).path.endswith(action)) as sent:
            touched, shown = self.tap(button, awaited, text)
        timing = sent.value.request.timing
        if sent.value.status >= 400 or timing["responseStart"] < 0:
            raise SystemExit(f"POST {action} got {sent.value.status}, with the times {timing}")
        self.page.wait_for_load_state()
        return touched, max(shown, timing["startTime"] + timing["responseStart"])

    def answer(self, event: str) -> Span:
        return self.store(f"#answer-{event}-0", f"/{event}/vote", f"#post-{event} .event", f"{self.visit.coming + 1} coming")

    def steps(self) -> Iterator[tuple[str, Span]]:
        visit, groups = self.visit, 'nav .bar a[href="/groups"]'
        yield FIRST_VISIT, self.arrive()
        self.page.wait_for_function("() => navigator.serviceWorker.ready.then(() => true)")
        yield REPEATED_VISIT, self.arrive()
        yield TAP_AT_ONCE, self.follow(groups, "main .groups", after_reading=False)
        self.open("/home")
        yield TAP, self.follow(groups, "main .groups")
        yield GROUP, self.follow(f'main a[href="{visit.group}"]', "article.post")
        yield ANSWER, self.answer(visit.events[0])
        like = f'button[formaction="/posts/{visit.post}/favourite"]'
        yield LIKE, self.store(like, f"/{visit.post}/favourite", f'{like}[aria-pressed="true"]:not([value="yes"])')
        self.open(f"/events/{visit.events[1]}")
        yield ANSWER_ON_ITS_PAGE, self.answer(visit.events[1])
        self.open(visit.conversation)
        self.page.locator('.post-form textarea[name="message"]').fill(visit.message)
        yield MESSAGE, self.store('.post-form .tools button[type="submit"]', "/posts", "article.post", visit.message)


def main() -> None:
    visit = Visit(**json.loads(Path(sys.argv[1]).read_text(encoding="utf-8")))
    # It reaches this machine only, whatever a page names.
    arguments = ["--no-sandbox", "--disable-gpu", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"]
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(
            executable_path=CHROMIUM, args=[*arguments, f"--ignore-certificate-errors-spki-list={visit.key_hash}"]
        )
        context = browser.new_context(viewport={"width": 390, "height": 844}, is_mobile=True, has_touch=True, locale="en")
        context.set_default_timeout(PATIENCE_MILLISECONDS)
        context.add_cookies([{"name": name, "value": value, "url": visit.site} for name, value in visit.cookies.items()])
        context.add_init_script(path="Benchmarks/taps/stopwatch.js")
        print(json.dumps(dict(Phone(context, visit).steps())))
        browser.close()


if __name__ == "__main__":
    main()
