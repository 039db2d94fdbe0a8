"""The reader visits a group and a topic. Only the posts that were in a window are read, on every device."""

import re
from collections.abc import Callable
from random import Random

from browsing import app_of, post
from servers import Failed

from .authors import Authors
from .tab import DOWN, Tab

# A post at the edge of the window may count as seen or not.
TOUCHED = r"""() => [...document.querySelectorAll("article")].filter((post) => {
  const { top, bottom } = post.getBoundingClientRect();
  return bottom > 0 && top < innerHeight;
}).map((post) => post.innerText)"""


def numbers(texts: list[str]) -> set[int]:
    return {int(number) for text in texts for number in re.findall(r"Note (\d+)\.", text)}


class Lists:
    def __init__(self, reader: str, tabs: list[Tab], authors: Authors, random: Random) -> None:
        self.base, self.story, self.random = authors.base, authors.story, random
        self.author, self.app = authors.apps["bob"], app_of(self.base, reader)
        self.tab, self.other = random.sample(tabs[:2], 2)
        for tab in tabs:
            tab.page.goto("/about")
        groups = f"{self.base}/api/starling/groups"
        group = self.author.post(groups, data={"title": "Choir"}, timeout=60).json()
        self.author.post(f"{groups}/{group['id']}/members", data={"names[]": reader}, timeout=60).raise_for_status()
        self.group, self.address = f"/groups/{group['id']}", group["name"]
        self.ids: dict[int, str] = {}
        self.seen: set[int] = set()
        self.touched: set[int] = set()

    def read(self) -> None:
        steps: list[Callable[[], None]] = [self.read_group, self.read_elsewhere, self.read_topic]
        failures = []
        for step in steps:
            try:
                step()
            except Failed as failure:
                failures.append(str(failure))
        if failures:
            raise Failed("; ".join(failures))

    def read_group(self) -> None:
        self.write(self.random.randint(40, 45), self.address)
        self.leave_and_return(self.group, self.address)
        self.expect_count("the group's page")

    def read_elsewhere(self) -> None:
        self.write(2, self.address)
        self.other.page.goto("/home#main")
        self.other.look()
        dots, loaded = (numbers(self.other.page.locator(part).all_inner_texts()) for part in (".unread", "article"))
        if wrong := dots & self.seen | loaded - self.touched - dots:
            raise Failed(f"Home on another device has wrong dots at {sorted(wrong)}")
        self.look(self.other, "opens Home")
        self.other.set_hidden(True)
        self.expect_count("Home")
        oldest = sorted(self.ids)[:5]
        self.other.page.goto(f"/posts/{self.ids[oldest[-1]]}")
        self.app.post(f"{self.base}/api/v1/markers", data={"home[last_read_id]": self.ids[oldest[-2]]}, timeout=60).raise_for_status()
        self.seen.update(oldest)
        self.expect_count("an app and a post's page")
        self.read_without_script()

    def read_without_script(self) -> None:
        device = self.tab.page.context
        assert device.browser
        with device.browser.new_context(java_script_enabled=False, storage_state={"cookies": device.storage_state()["cookies"]}) as plain:
            page = plain.new_page()
            page.goto(self.base + self.group)
            self.seen |= numbers(page.locator("article").all_inner_texts())
        self.expect_count("a page without its script")

    def read_topic(self) -> None:
        self.write(18, "#tea")
        self.leave_and_return("/tags/tea", "#tea")
        self.other.page.goto("/home#main")
        self.other.look()
        dots = numbers(self.other.page.locator(".unread").all_inner_texts())
        if not dots or dots & self.seen:
            raise Failed(f"after the topic, Home has dots at {sorted(dots)}")

    def write(self, count: int, address: str) -> None:
        first = max(self.ids, default=1000) + 1
        self.story.append(f"notes {first} to {first + count - 1} are posted to {address}")
        for number in range(first, first + count):
            self.ids[number] = post(self.author, self.base, f"Note {number}. {address}")["id"]

    def look(self, tab: Tab, action: str) -> list[int]:
        in_view = tab.look()
        self.seen.update(in_view)
        self.touched |= numbers(tab.page.evaluate(TOUCHED))
        self.story.append(f"{tab.name} {action}: {in_view}")
        return in_view

    def leave_and_return(self, path: str, address: str) -> None:
        tab = self.tab
        tab.page.goto(path)
        self.look(tab, f"opens {path}")
        tab.scroll(DOWN)
        before = self.look(tab, "scrolls down")
        tab.set_hidden(True)
        tab.page.goto("/about")
        self.write(self.random.randint(8, 12), address)
        tab.page.goto(path)
        if not set(before) & set(self.look(tab, "returns")):
            raise Failed(f"{path} lost the place")
        if not tab.take_offer() or max(self.ids) not in self.look(tab, "asks for new posts"):
            raise Failed(f"nothing in the window of {path} leads to the new posts")
        tab.set_hidden(True)

    def expect_count(self, after: str) -> None:
        text = re.sub(r"<[^>]*>", " ", self.other.page.request.get("/groups").text())
        count = sum(int(number) for number in re.findall(r"Unread posts:\s*(\d+)", text))
        unseen = self.ids.keys() - self.seen
        if not len(unseen - self.touched) <= count <= len(unseen):
            raise Failed(f"after {after}, the group counts {count} unread posts, but {len(unseen)} were never shown")
