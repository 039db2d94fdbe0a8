"""Runs each seed on a new site, and prints the stories that went wrong."""

import argparse
import tempfile
from pathlib import Path
from random import Random

from playwright.sync_api import Browser, sync_playwright
from playwright.sync_api import Error as BrowserError

from browsing import PASSWORD, launch, sign_in
from servers import BROKEN, Cluster, Failed, Program, finish

from .authors import NAMES, Authors
from .lists import Lists
from .reader import Reader
from .tab import Tab

READER = "ada"
DEVICES = [({"width": 390, "height": 844}, ["the phone"]), ({"width": 1100, "height": 900}, ["the first tab", "the second tab"])]


def open_tabs(browser: Browser, base: str, errors: list[str]) -> list[Tab]:
    tabs = []
    for size, names in DEVICES:
        device = browser.new_context(viewport=size, base_url=base, reduced_motion="reduce")
        for name in names:
            tab = Tab(name, device, errors)
            if name == names[0]:
                sign_in(tab.page, base, READER)
            tab.page.goto("/home")
            tab.set_hidden(True)
            tabs.append(tab)
    return tabs


def run(program: Program, browser: Browser, seed: int, story: list[str]) -> None:
    random = Random(seed)
    errors: list[str] = []
    with Cluster(program, program.home / "site", ["a"]) as cluster:
        cluster.start(options=["--no-request-limits", "--password-rounds", "10"])
        cluster.wait()
        for name in (*NAMES, READER):
            cluster.operate("admin", "user", "create", name, "--role", "user" if name == READER else "admin", given=PASSWORD + "\n")
        cluster.operate("admin", "access", "open")
        server = cluster.servers["a"]
        base = f"http://{server.host}:{server.web_port}"
        authors = Authors(base, random, story)
        authors.be_followed(READER)
        for _ in range(6):
            authors.write(10)
            authors.act([])
        tabs = open_tabs(browser, base, errors)
        Reader(tabs, authors, random, story).read()
        Lists(READER, tabs, authors, random).read()
    if errors:
        raise Failed(f"scripts threw errors: {errors}")


def main() -> None:
    parser = argparse.ArgumentParser(prog="Tests/Timeline/run", description=__doc__)
    parser.add_argument("program")
    parser.add_argument("--start", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=1, help="the number of seeds")
    parser.add_argument("--verbose", action="store_true", help="print all stories")
    options = parser.parse_args()
    failed = 0
    for seed in range(options.start, options.start + options.seeds):
        story: list[str] = []
        with tempfile.TemporaryDirectory() as folder, sync_playwright() as playwright, launch(playwright) as browser:
            try:
                run(Program(options.program, Path(folder)), browser, seed, story)
                print(f"passed: seed {seed}", *(story if options.verbose else []), sep="\n    ", flush=True)
            except (Failed, BrowserError, AssertionError, *BROKEN) as error:
                failed += 1
                print(f"FAILED: seed {seed}: {error}", *story, sep="\n    ")
                print(f"repeat: Tests/Timeline/run {options.program} --start {seed}", flush=True)
    finish(options.seeds - failed, failed)


if __name__ == "__main__":
    main()
