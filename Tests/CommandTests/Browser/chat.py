"""Three people talk, one at each server. Arguments: the setup secret, the first server, and NAME,ADDRESS,PROCESS for each server."""

import itertools
import os
import signal
import sys
from pathlib import Path

from playwright.sync_api import expect, sync_playwright

from browsing import PASSWORD, PATIENCE, app_of, check_access, invite, launch, post, set_up

SECRET, HERE = sys.argv[1:3]
SERVERS = {name: (address, int(process)) for name, address, process in (one.split(",") for one in sys.argv[3:])}
NAMES = ["alice", "bob", "cleo"]
PHONE = {"viewport": {"width": 390, "height": 844}, "is_mobile": True, "has_touch": True}
PHOTO = Path(__file__).parents[3] / "Sources/Social/WebResources/Sample/bread.jpg"
MESSAGES = ".posts .message"
IS_ABOVE_FORM = """message => {
    const [box, form] = [message, document.querySelector(".chat-foot")].map((one) => one.getBoundingClientRect());
    return box.top > 0 && box.bottom <= form.top;
}"""


def join(browser, name, base, invitation):
    """Every second person has a phone."""
    page = browser.new_context(**(PHONE if NAMES.index(name) % 2 else {})).new_page()
    assert page.request.post(f"{base}/signup", form={"name": name, "password": PASSWORD, "invitation": invitation}).ok
    return page


def write(page, text):
    page.locator("#message").fill(text)
    if page.viewport_size == PHONE["viewport"]:
        page.get_by_role("button", name="Send", exact=True).tap()
    else:
        page.keyboard.press("Enter")


def sees(page, text):
    message = page.locator(MESSAGES).get_by_text(text, exact=True)
    expect(message).to_be_visible()
    page.wait_for_function(IS_ABOVE_FORM, arg=message.element_handle(), timeout=PATIENCE)


def read_above(bob, app, first):
    """Messages that arrive below the window are counted and announced, and stay unread."""
    address = bob.url
    bob.goto(HERE + "/about")
    for number in range(35):
        post(app, HERE, f"{EVERYBODY} Earlier {number}", in_reply_to_id=first, visibility="direct")
    bob.goto(address)
    expect(bob.locator("#unread")).to_be_in_viewport()
    bob.evaluate("scrollTo(0, 1e6)")
    expect(bob.locator("#mail .badge")).to_be_hidden()
    bob.evaluate("scrollTo(0, 0)")
    expect(bob.get_by_text("Shall we talk here?")).to_be_hidden()
    bob.get_by_role("link", name="Earlier messages").click()
    expect(bob.get_by_text("Shall we talk here?")).to_be_visible()
    for number in range(3):
        post(app, HERE, f"{EVERYBODY} Later {number}", in_reply_to_id=first, visibility="direct")
    more = bob.get_by_role("link", name="3 new messages")
    expect(more).to_be_in_viewport()
    expect(bob.get_by_role("log")).to_contain_text("alice: Later 2")
    expect(bob.locator("#mail .badge")).to_have_text("1")
    expect(bob.locator("#message")).to_be_in_viewport(ratio=1)
    assert bob.locator(".post-form").bounding_box()["height"] < 60
    more.click()
    sees(bob, "Later 2")
    expect(bob.locator("#mail .badge")).to_be_hidden()


def hear_of_a_picture(bob, app, first):
    file = ("photo.jpg", PHOTO.read_bytes(), "image/jpeg")
    picture = app.post(f"{HERE}/api/v1/media", files={"file": file}, timeout=60).json()["id"]
    post(app, HERE, EVERYBODY, in_reply_to_id=first, visibility="direct", media_ids=[picture])
    expect(bob.get_by_role("log")).to_contain_text("alice: A picture")


def lose_a_response(page):
    """The server takes the message, but the page does not learn that. It is reloaded, and sends the message again."""
    page.evaluate("""() => {
        const real = fetch;
        window.fetch = (to, how) => to === "/posts" ? real(to, how).then(() => new Promise(() => {})) : real(to, how);
    }""")
    write(page, "Only once")
    write(page, "Behind it")
    sees(page, "Only once")
    expect(page.locator(".outbox li")).to_have_text(["Behind it (Sending)"])
    page.once("dialog", lambda warning: warning.accept())
    page.reload()
    sees(page, "Behind it")
    expect(page.locator(".outbox li")).to_have_count(0)
    expect(page.get_by_text("Only once")).to_have_count(1)


def be_refused(page):
    write(page, "Ask @nobody_here")
    expect(page.locator(".sending")).to_contain_text("nobody_here")
    expect(page.locator(".sending")).not_to_contain_text("There is a problem")
    expect(page.locator("#message")).to_have_value("Ask @nobody_here")
    expect(page.locator(".outbox li")).to_have_count(0)


def talk_while_the_leader_dies(pages):
    overview = pages[0].context.new_page()
    overview.goto(f"{HERE}/cluster")
    address, process = SERVERS[overview.locator(".card.leader h2").inner_text().split()[0]]
    overview.close()
    stranded = [page for page in pages if page.url.startswith(address)]
    assert len(stranded) == 1
    for turn in range(10):
        for name, page in zip(NAMES, pages, strict=True):
            write(page, f"{name} says {turn}")
            if (turn, name) == (3, "alice"):
                os.kill(process, signal.SIGKILL)
        if turn == 3:
            for page in stranded:
                page.wait_for_url(lambda url: not url.startswith(address), timeout=PATIENCE)
    shown = []
    for page in pages:
        said = page.locator(MESSAGES, has_text=" says ")
        expect(page.locator(".outbox li")).to_have_count(0)
        expect(page.locator(MESSAGES, has_text=" says 9")).to_have_count(len(NAMES))
        sees(page, said.last.inner_text())
        # A page that has moved begins with the newest messages.
        while said.count() < 10 * len(NAMES) and page.get_by_role("link", name="Earlier messages").count():
            before = page.locator(MESSAGES).count()
            page.get_by_role("link", name="Earlier messages").click()
            expect(page.locator(MESSAGES)).not_to_have_count(before)
        shown.append(said.all_inner_texts())
    assert all(one == shown[0] for one in shown), shown
    for name in NAMES:
        assert [text for text in shown[0] if text.startswith(name)] == [f"{name} says {turn}" for turn in range(10)], shown[0]


with sync_playwright() as playwright:
    chromium = launch(playwright)
    alice = chromium.new_context().new_page()
    set_up(alice, HERE, SECRET, "alice")
    invitation = invite(alice, 2)
    bases = [address for address, _ in SERVERS.values()]
    pages = [alice] + [join(chromium, name, base, invitation) for name, base in zip(NAMES[1:], bases[1:], strict=True)]
    EVERYBODY = " ".join(f"@{name}" for name in NAMES[1:])
    app = app_of(HERE, "alice")
    first = post(app, HERE, f"{EVERYBODY} Shall we talk here?", visibility="direct")["id"]
    for page, base in zip(pages, bases, strict=True):
        page.goto(f"{base}/messages/post/{first}")
        sees(page, "Shall we talk here?")
    expect(pages[1].locator("#mail .badge")).to_be_hidden()
    read_above(pages[1], app, first)
    hear_of_a_picture(pages[1], app, first)
    lose_a_response(pages[2])
    be_refused(alice)
    talk_while_the_leader_dies(pages)
    for page, scheme in itertools.product(pages[:2], ("light", "dark")):
        page.emulate_media(color_scheme=scheme)
        check_access(page, "a conversation", scheme)
    chromium.close()
print("all is well")
