"""Two people at two browsers at two servers: live.py ADDRESS OTHER-ADDRESS NAME PASSWORD POSTS

Prints, as JSON, the milliseconds from pressing Post in one to the news of it on the screen of the other; and what a page weighs, and what
a browser has to fetch before it can paint it."""

import json
import sys

from playwright.sync_api import sync_playwright

HERE, THERE, NAME, PASSWORD, POSTS = sys.argv[1], sys.argv[2], sys.argv[3], sys.argv[4], int(sys.argv[5])

WATCH = """() => {
  window.shown = [];
  const link = document.querySelector("[data-stream] a");
  new MutationObserver(() => requestAnimationFrame(() => window.shown.push(Date.now()))).observe(link, {childList: true});
}"""
PRESS = """number => {
  document.getElementById("message").value = `Live ${number}`;
  const pressed = Date.now();
  document.getElementById("compose").requestSubmit();
  return pressed;
}"""

with sync_playwright() as playwright:
    browser = playwright.chromium.launch(executable_path="/usr/bin/chromium", args=["--no-sandbox"])
    first = browser.new_context().new_page()
    first.goto(f"{HERE}/", wait_until="load")
    weight = first.evaluate("performance.getEntries().reduce((sum, one) => sum + (one.transferSize || 0), 0)")
    # Whatever the browser must have before it paints: the page, and what blocks it.
    blocking = first.evaluate("performance.getEntriesByType('resource').filter(one => one.renderBlockingStatus === 'blocking').length")

    first.goto(f"{HERE}/login")
    first.get_by_label("name").first.fill(NAME)
    first.get_by_label("password").first.fill(PASSWORD)
    first.locator("main button[type=submit]").click()
    second = browser.new_context().new_page()
    second.goto(f"{THERE}/")
    second.wait_for_timeout(1000)
    second.evaluate(WATCH)
    first.goto(f"{HERE}/latest")
    late = []
    for number in range(POSTS):
        pressed = first.evaluate(PRESS, number)
        second.wait_for_function("count => window.shown.length > count", arg=number, timeout=10_000)
        late.append(second.evaluate("number => window.shown[number]", number) - pressed)
        first.wait_for_function("() => document.getElementById('message').value === ''")
    browser.close()
print(json.dumps({"late": late, "weight": weight, "round_trips": 1 + (blocking > 0)}))
