"""One tab with Home, as a person sees and uses it."""

import re

from playwright.sync_api import BrowserContext

from browsing import PATIENCE

# A headless browser never hides a tab, and tells nobody when a page's scripts have ended their work.
INSTRUMENTS = """{
  const probe = window.probe = { requests: 0, isHidden: false };
  Object.defineProperty(document, "hidden", { get: () => probe.isHidden });
  Object.defineProperty(document, "visibilityState", { get: () => probe.isHidden ? "hidden" : "visible" });
  for (const [owner, name] of [[window, "fetch"], [Response.prototype, "text"], [Response.prototype, "json"]]) {
    const original = owner[name];
    owner[name] = function (...values) {
      probe.requests += 1;
      return original.apply(this, values).finally(() => { probe.requests -= 1; });
    };
  }
}"""
REST = """async (timeout) => {
  const end = Date.now() + timeout;
  for (let calm = 0, last; calm < 8;) {
    if (Date.now() > end) throw new Error("the page does not come to rest");
    await new Promise(requestAnimationFrame);
    const now = `${scrollY} ${document.body.scrollHeight}`;
    calm = now === last && !probe.requests ? calm + 1 : 0;
    last = now;
  }
}"""
# The bars of a phone cover both edges of the window.
IN_VIEW = r"""() => [...document.querySelectorAll("article")].filter((post) => {
  const { top, bottom } = post.getBoundingClientRect();
  return bottom > 100 && top < innerHeight - 80;
}).map((post) => Number(post.innerText.match(/^Note (\d+)\./m)?.[1])).filter(Boolean)"""
UP, DOWN = -1, 1


class Tab:
    def __init__(self, name: str, device: BrowserContext, errors: list[str]) -> None:
        self.name, self.page = name, device.new_page()
        self.page.set_default_timeout(PATIENCE)
        self.page.add_init_script(INSTRUMENTS)
        self.page.on("pageerror", lambda error: errors.append(f"{name}: {error}"))

    def look(self) -> list[int]:
        """The numbers of the notes in the window, from the top, once nothing loads or moves."""
        self.page.evaluate(REST, PATIENCE)
        return self.page.evaluate(IN_VIEW)

    def scroll(self, direction: int) -> bool:
        """Moves by less than a window. Returns false at the end of the page."""
        room = self.page.evaluate("scrollY" if direction == UP else "document.documentElement.scrollHeight - innerHeight - scrollY")
        if room < 2:
            return False
        size = self.page.viewport_size
        self.page.mouse.move(size["width"] / 2, size["height"] / 2)
        self.page.mouse.wheel(0, direction * (size["height"] - 220))
        return True

    def set_hidden(self, is_hidden: bool) -> None:
        change = "(value) => { probe.isHidden = value; document.dispatchEvent(new Event('visibilitychange', { bubbles: true })); }"
        self.page.evaluate(change, is_hidden)
        self.page.evaluate(REST, PATIENCE)

    def open_home(self) -> None:
        self.page.goto("/notifications")
        self.page.goto("/home")

    def take_offer(self) -> bool:
        """Presses the button for new posts, if the window has one."""
        for offer in self.page.locator("a:visible, button:visible").filter(has_text=re.compile(r"\bnew(er)? posts?\b")).all():
            box = offer.bounding_box()
            if box and 0 <= box["y"] < self.page.viewport_size["height"]:
                # Playwright's own click would first scroll a sticky button to the middle, and so show other posts.
                self.page.mouse.click(box["x"] + box["width"] / 2, box["y"] + box["height"] / 2)
                return True
        return False
