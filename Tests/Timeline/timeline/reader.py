"""The reader's way through Home, and what must hold on it."""

from random import Random

from servers import Failed, wait_until

from .authors import Authors
from .tab import DOWN, UP, Tab

# The notes by which a restored place may differ. Windows have different sizes.
TOLERANCE = 3
# The others stop after so many steps in one direction, so that the reader can reach the end.
BUSY_STEPS = 40
MOST_STEPS = 400


class Reader:
    def __init__(self, tabs: list[Tab], authors: Authors, random: Random, story: list[str]) -> None:
        self.tabs, self.authors, self.random, self.story = tabs, authors, random, story
        self.tab = random.choice(tabs)
        self.in_view: list[int] = []
        self.seen: set[int] = set()

    def read(self) -> None:
        self.tab.open_home()
        self.look("opens Home")
        present = set(self.authors.notes)
        self.sweep(DOWN, BUSY_STEPS)
        self.expect_seen(present & self.authors.unmoved, "down")
        # A long absence: more than a page is new.
        for _ in range(4):
            self.authors.write(self.random.randint(4, 14))
            self.authors.act(self.in_view)
        self.change_tab()
        self.seen = set(self.look("returns"))
        self.sweep(DOWN)
        present = set(self.authors.notes)
        self.sweep(UP, BUSY_STEPS)
        self.expect_seen(present & self.authors.unmoved, "up")
        self.authors.write(self.random.choice([1, 3, 45]))
        self.catch_up()
        self.expect_seen(set(self.authors.notes), "up")

    def look(self, action: str) -> list[int]:
        self.in_view = self.tab.look()
        self.seen.update(self.in_view)
        self.story.append(f"{self.tab.name} {action}: {self.in_view}")
        return self.in_view

    def step(self, direction: int) -> bool:
        has_moved = self.tab.scroll(direction)
        if has_moved:
            self.look("scrolls up" if direction == UP else "scrolls down")
        return has_moved

    def sweep(self, direction: int, busy_steps: int = 0) -> None:
        for number in range(MOST_STEPS):
            if not self.step(direction):
                return
            if number < busy_steps and self.random.random() < 0.4:
                for _ in range(self.random.randint(1, 3)):
                    self.authors.act(self.in_view)
                if self.random.random() < 0.6:
                    self.interrupt()
        raise Failed("the timeline has no end")

    def catch_up(self) -> None:
        """The button for new posts may lead to the newest one. The reader then goes down to those that she knows."""
        known = max(self.seen & self.authors.unmoved)
        for _ in range(10):
            if self.authors.newest in self.seen:
                return
            wait_until(lambda: self.tab.scroll(UP) or self.tab.take_offer(), "the window leads to the new posts", 60)
            self.look("asks for new posts")
            while not any(number <= known for number in self.authors.unmoved.intersection(self.in_view)) and self.step(DOWN):
                pass
            self.sweep(UP)

    def expect_seen(self, notes: set[int], way: str) -> None:
        if missed := sorted(notes - self.seen):
            raise Failed(f"the way {way} skipped the notes {missed}")

    def interrupt(self) -> None:
        before = self.in_view
        action = self.random.choice(
            [self.reload, self.go_back, self.visit_other_page, self.change_tab, self.change_tab, self.wake_idle_tab]
        )
        action()
        after = self.look(f"after {action.__name__}")
        unmoved = self.authors.unmoved
        places = [max(unmoved.intersection(view), default=0) for view in (before, after)]
        if all(places) and sum(min(places) < number <= max(places) for number in unmoved) > TOLERANCE:
            raise Failed(f"the reader left at {before}, and came back to {after}")

    def reload(self) -> None:
        self.tab.page.reload()

    def go_back(self) -> None:
        self.tab.page.goto("/about")
        self.tab.page.go_back()

    def visit_other_page(self) -> None:
        self.tab.open_home()

    def change_tab(self) -> None:
        self.tab = self.show_other_tab()
        self.tab.open_home()

    def wake_idle_tab(self) -> None:
        """Nobody reads in that tab, so it must not move the place."""
        idle = self.show_other_tab()
        idle.page.reload()
        self.story.append(f"{idle.name} is reloaded and left: {idle.look()}")
        idle.set_hidden(True)
        self.tab = self.random.choice([tab for tab in self.tabs if tab is not idle])
        self.tab.set_hidden(False)
        self.tab.open_home()

    def show_other_tab(self) -> Tab:
        self.tab.set_hidden(True)
        other = self.random.choice([tab for tab in self.tabs if tab is not self.tab])
        other.set_hidden(False)
        return other
