"""Loads a page in Chromium once a second, until its input ends. See visits.py, which starts it in the environment `browser`."""

import asyncio
import sys
import time
from pathlib import Path

from playwright.async_api import BrowserContext, Error, Page, async_playwright

# Playwright's usual flags are left out, because they change how Chromium connects.
FLAGS = "--headless --no-sandbox --disable-gpu --no-first-run --disable-background-networking --remote-debugging-pipe".split()


async def visit(browser: BrowserContext, idle: list[Page], url: str) -> None:
    """Opens another tab if all are still loading. The tabs share their connections and the cache of names."""
    page = idle.pop() if idle else await browser.new_page()
    began = time.time()
    try:
        response = await page.goto(url, wait_until="domcontentloaded")
        # The site's service worker hides the address of later requests.
        address = (await response.server_addr() or {}).get("ipAddress") or "-"
        result = f"{address} {'offline' if await page.locator('#offline').count() else response.status}"
    except Error as error:
        result = f"- {error.message.splitlines()[0]}"
    print(began, time.time() - began, result, flush=True)
    idle.append(page)


async def main(url: str, patience: str) -> None:
    async with async_playwright() as playwright:
        profile = Path.home() / f"profile-{time.time_ns()}"
        browser = await playwright.chromium.launch_persistent_context(
            profile,
            executable_path="/usr/bin/chromium",
            ignore_default_args=True,
            args=[*FLAGS, f"--user-data-dir={profile}", "about:blank"],
        )
        browser.set_default_timeout(float(patience) * 1000)
        idle = list(browser.pages)
        await visit(browser, idle, url)
        end = asyncio.create_task(asyncio.to_thread(sys.stdin.read))
        async with asyncio.TaskGroup() as visits:
            while not end.done():
                # Chromium's cache would let a request wait for an earlier one with the same URL.
                visits.create_task(visit(browser, idle, f"{url}?{time.time_ns()}"))
                await asyncio.sleep(1)
        await browser.close()


asyncio.run(main(*sys.argv[1:]))
