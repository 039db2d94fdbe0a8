"""A student steps through runs: viewer.py LESSON.html FAILING-SEED.html"""

import sys
from pathlib import Path

from playwright.sync_api import expect, sync_playwright

from browsing import check_access, launch

LESSON, SEED = (Path(path).resolve().as_uri() for path in sys.argv[1:3])

with sync_playwright() as playwright:
    browser = launch(playwright)
    for width, scheme in ((360, "dark"), (1280, "light")):
        page = browser.new_context(viewport={"width": width, "height": 800}, color_scheme=scheme, offline=True).new_page()
        errors = []
        page.on("pageerror", lambda error, errors=errors: errors.append(error))
        page.goto(LESSON)
        sentence = page.locator("#sentence")
        for key, step in (("ArrowRight", 2), ("ArrowRight", 3), ("ArrowLeft", 2)):
            page.keyboard.press(key)
            expect(page.locator("#where")).to_contain_text(f"step {step} of")
        page.keyboard.press("PageDown")
        page.keyboard.press("End")
        expect(sentence).to_contain_text("nothing is lost")
        expect(page.get_by_role("img")).to_have_accessible_name(
            "a is down in term 3; b is follower in term 4; c is follower in term 4; d is follower in term 4; e is leader in term 4"
        )
        check_access(page, width)
        assert page.evaluate("document.documentElement.scrollWidth") <= width
        page.get_by_role("button", name="Without the rule").click()
        page.keyboard.press("End")
        expect(sentence).to_contain_text("This breaks the invariant")
        page.goto(SEED)
        expect(sentence).to_contain_text("This breaks the invariant")
        check_access(page, width, "a failing seed")
        assert not errors, errors
    browser.close()
print("all is well")
