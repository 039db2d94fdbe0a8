"""A student steps through runs: viewer.py LESSON.html FAILING-SEED.html"""

import re
import sys
from pathlib import Path

from playwright.sync_api import expect, sync_playwright

from browsing import check_access, launch

LESSON, SEED = (Path(path).resolve().as_uri() for path in sys.argv[1:3])

# Steps to the end. Returns the sentences at which a log is out of sight, and all texts that the page has shown.
WALK = """() => {
  const [place, sentence, logs, forward] = ["place", "sentence", "logs", "forward"].map((id) => document.getElementById(id));
  const bottom = innerWidth < 800 ? forward.getBoundingClientRect().top : innerHeight;
  const [hidden, texts] = [[], []];
  while (place.value !== place.max) {
    forward.click();
    if (logs.getBoundingClientRect().bottom > bottom) hidden.push(sentence.textContent);
    texts.push(document.querySelector(".columns").textContent, sentence.textContent);
  }
  return [hidden, texts.join(" ")];
}"""

with sync_playwright() as playwright:
    browser = launch(playwright)
    for width, scheme in ((360, "dark"), (1280, "light")):
        page = browser.new_context(viewport={"width": width, "height": 640}, color_scheme=scheme, offline=True).new_page()
        errors = []
        page.on("pageerror", lambda error, errors=errors: errors.append(error))
        page.goto(LESSON)
        sentence = page.locator("#sentence")
        expect(sentence).to_contain_text("(a) Server a appends")
        expect(page.get_by_role("img")).to_have_accessible_name(re.compile("^a is leader in term 1; b is follower in term 1"))
        expect(page.locator("#map .timer")).to_have_count(4)
        opening = int(page.locator("#place").input_value()) + 1
        for key, distance in (("ArrowRight", 1), ("ArrowRight", 2), ("ArrowLeft", 1)):
            page.keyboard.press(key)
            expect(page.locator("#where")).to_contain_text(f"step {opening + distance} of")
        page.keyboard.press("PageDown")
        expect(sentence).to_contain_text("(b)")
        hidden, texts = page.evaluate(WALK)
        assert not hidden, hidden
        for words in ("matchIndex", "e has counted 1 of 5 votes", "voted for e in term 2", ", because ", "but does not commit it"):
            assert words in texts, words
        assert not re.search("undefined|NaN", texts)
        expect(sentence).to_contain_text("nothing is lost")
        check_access(page, width)
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        page.get_by_role("button", name="Without the rule").click()
        page.keyboard.press("End")
        expect(sentence).to_have_class("harm")
        page.goto(SEED)
        expect(sentence).to_contain_text("This breaks the invariant")
        check_access(page, width, "a failing seed")
        assert not errors, errors
    browser.close()
print("all is well")
