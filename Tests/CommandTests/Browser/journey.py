"""Two people at two browsers at two servers, of which one is killed: journey.py SECRET ADDRESS OTHER-ADDRESS PID [quick]"""

import contextlib
import os
import re
import signal
import struct
import sys
import threading
import time
import zlib
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import requests
from playwright.sync_api import expect, sync_playwright

from browsing import (
    PASSWORD,
    PATIENCE,
    app_of,
    bitmap,
    check_access,
    invite,
    is_signed_in,
    launch,
    open_menu,
    post,
    say,
    set_up,
    sign_in,
    token,
)
from outages import get_past_faults
from servers import wait_until

SECRET, HERE, THERE, PID = sys.argv[1], sys.argv[2], sys.argv[3], int(sys.argv[4])
# Colours, width, and whether there is script: all pages are tried so. On a phone in the dark most goes wrong.
SCREENS = [("dark", 320, True), ("light", 1000, True), ("light", 320, False)][: 1 if "quick" in sys.argv else None]


def check_pages(browser, base, name, paths):
    """Nobody is shut out: by colours, by a small screen, or because there is no script."""
    # The browser's complaints, such as a style that the page's own policy forbids.
    complaints = []
    for scheme, width, script in SCREENS:
        context = browser.new_context(color_scheme=scheme, viewport={"width": width, "height": 800}, java_script_enabled=script)
        page = context.new_page()
        page.on("console", lambda message: complaints.append(message.text) if message.type == "error" else None)
        if name:
            sign_in(page, base, name)
        for path in paths:
            reply = page.goto(base + path)
            assert reply.status == 200, (path, reply.status)
            if not script:
                expect(page.locator("h1")).to_be_visible()
                continue
            wide = page.evaluate("document.documentElement.scrollWidth - document.documentElement.clientWidth")
            assert wide <= 0, f"{path} is {wide} pixels too wide for {width}"
            check_access(page, path, scheme)
            # On a slow connection, the link to more posts stays busy for a long time.
            if path == "/home" and page.locator(".pager a").evaluate_all("links => links.map(link => link.ariaBusy = 'true').length"):
                check_access(page, path, scheme, "busy", within="main")
        assert not complaints, complaints
        context.close()


def check_moments(page, post):
    """Checks transient states: open menus and forms, errors, and confirmations."""
    page.goto(f"{THERE}/latest")
    page.locator(".you summary").click()
    check_access(page, "menu")
    page.keyboard.press("Escape")
    page.locator("#message").click()
    for part in ("Content warning", "Poll", "Options", "Write a thread"):
        page.get_by_role("checkbox", name=part, exact=True).click()
    check_access(page, "composer")
    page.goto(f"{THERE}/nowhere")
    check_access(page, "error")
    # From the page for a new post they come back to where they were. The tab leads to their post.
    page.goto(f"{THERE}/home")
    page.keyboard.press("Escape")
    page.evaluate("location.assign('/compose')")
    expect(page.locator("#message")).to_be_focused()
    say(page, "Here for a moment")
    expect(page.locator(".told")).to_contain_text("Posted")
    expect(page).to_have_url(re.compile(rf"{THERE}/home\b"))
    page.wait_for_load_state()
    with page.expect_event("load"):
        page.get_by_role("link", name="Home", exact=True).click()
    expect(page.locator("article", has_text="Here for a moment")).to_be_visible()
    open_menu(page, "Here for a moment")
    # It covers parts of what stands below.
    check_access(page, "menu of a post", within=".menu[open]")
    page.locator("article", has_text="Here for a moment").get_by_role("button", name="Delete", exact=True).click()
    # The line is where the post was, and the page stays.
    expect(page.locator(".posts > li").first.get_by_role("button", name="Undo")).to_be_visible()
    check_access(page, "deleted")
    page.get_by_role("button", name="Undo").click()
    expect(page.locator("article", has_text="Here for a moment")).to_be_visible()
    page.goto(f"{THERE}{post}/edit")
    check_access(page, "refused")


def sign_up(alice, bob):
    set_up(alice, HERE, SECRET, "alice")
    invitation = invite(alice, 3)

    bob.goto(f"{THERE}/signup?invitation={invitation}")
    bob.get_by_label("name").first.fill("bob")
    bob.get_by_label("password").first.fill(PASSWORD)
    bob.locator("main button[type=submit]").click()
    is_signed_in(bob, "bob")
    bob.goto(f"{THERE}/latest")
    is_signed_in(bob, "bob")


def talk(alice, bob):
    """Returns the address of the conversation."""
    # Bob's page at another server hears of it by itself.
    alice.goto(f"{HERE}/latest")
    say(alice, "Who is up for #tea?")
    expect(bob.get_by_role("link", name="1 new post")).to_be_visible()
    bob.get_by_role("link", name="1 new post").click()
    expect(bob.get_by_text("Who is up for")).to_be_visible()
    bob.get_by_role("button", name="Like").first.click()
    expect(bob.get_by_role("button", name="Like 1").first).to_have_attribute("aria-pressed", "true")
    bob.get_by_role("link", name="Reply").first.click()
    say(bob, "Me! <b>Two sugars</b>")
    expect(bob.get_by_text("Me! <b>Two sugars</b>")).to_be_visible()

    alice.goto(f"{HERE}/notifications")
    expect(alice.get_by_text("Replying to")).to_be_visible()
    expect(alice.get_by_text("liked your post:")).to_be_visible()
    alice.goto(f"{HERE}/@bob")
    alice.get_by_role("button", name="Follow", exact=True).click()
    expect(alice.get_by_role("button", name="Unfollow")).to_be_visible()
    alice.goto(f"{HERE}/home")
    expect(alice.get_by_text("Two sugars")).to_be_visible()
    # By her own clock.
    assert re.search(r'<time[^>]*title="[^"]*UTC', alice.request.get(alice.url).text())
    expect(alice.locator(".when time").first).not_to_have_attribute("title", re.compile("UTC"))
    return re.search(r'href="(/@\w+/\d+)#compose"', alice.content()).group(1)


def leave_a_draft(alice):
    """A draft is restored. A private draft is not stored anywhere that outlives the tab."""
    kept = "Object.keys({}).filter((name) => name.startsWith('draft ')).length"
    for audience, storage, other in [("public", "localStorage", "sessionStorage"), ("direct", "sessionStorage", "localStorage")]:
        alice.goto(f"{HERE}/latest")
        alice.locator("#message").fill("Not yet")
        alice.locator("#visibility").select_option(audience)
        assert (alice.evaluate(kept.format(storage)), alice.evaluate(kept.format(other))) == (1, 0), audience
        alice.reload()
        expect(alice.locator("#message")).to_have_value("Not yet")
        expect(alice.locator("#visibility")).to_have_value(audience)
    alice.locator("#message").fill("")
    assert alice.evaluate(kept.format("sessionStorage")) == 0


def hear_at_a_button(alice, bob):
    """Notifications come in by themselves, but not under a button that somebody is about to press."""
    alice.goto(f"{HERE}/notifications")
    alice.locator(".tab-row summary").click()
    alice.get_by_role("button", name="Clear all").focus()
    bob.goto(f"{THERE}/latest")
    say(bob, "A word, @alice?")
    expect(alice.locator("#news .badge")).to_be_visible()
    time.sleep(0.5)
    expect(alice.get_by_role("button", name="Clear all")).to_be_focused()


def name_somebody(alice):
    """Typing the start of a name offers completions, which work by keyboard and by touch."""
    alice.goto(f"{HERE}/latest")
    alice.locator("#message").press_sequentially("Good morning, @bo")
    expect(alice.get_by_role("option", name="@bob")).to_be_visible()
    check_access(alice, "names")
    alice.keyboard.press("Enter")
    alice.locator("#message").press_sequentially("and #te")
    alice.get_by_role("option", name="#tea").click()
    expect(alice.locator("#message")).to_have_value("Good morning, @bob and #tea ")
    alice.locator("#message").fill("")


def like_in_vain(alice):
    """A refusal is shown, and the reader stays on the page."""
    alice.goto(f"{HERE}/latest")
    page = "<main><h1>Too few servers answer</h1><p>Try again in a moment.</p></main>"
    alice.evaluate(f"void (window.fetch = async () => new Response({page!r}, {{status: 503}}))")
    like = alice.locator("article", has_text="Two sugars").get_by_role("button", name="Like").last
    like.click()
    expect(alice.get_by_role("alert").get_by_text("Too few servers answer")).to_be_visible()
    expect(like).to_have_attribute("aria-pressed", "false")
    assert alice.url == f"{HERE}/latest", alice.url


def pass_on(alice):
    """A post's address is in its menu, to be copied."""
    alice.goto(f"{HERE}/latest")
    open_menu(alice, "Two sugars")
    alice.get_by_role("button", name="Copy link").click()
    expect(alice.get_by_role("button", name="Copied")).to_be_focused()
    alice.locator("#message").fill("")
    alice.keyboard.press("Control+V")
    expect(alice.locator("#message")).to_have_value(re.compile(rf"{HERE}/@bob/\d+$"))
    alice.locator("#message").fill("")


def change_and_delete(alice, bob):
    bob.goto(f"{THERE}/latest")
    # Any text must stay inside its box, even at the width of 320 pixels that `check_pages` uses.
    say(bob, "\u202e\u200b" + "W" * 480)
    expect(bob.get_by_text("W" * 480)).to_be_visible()
    say(bob, "A slip of the pne")
    open_menu(bob, "A slip of the pne")
    bob.get_by_role("link", name="Edit", exact=True).click()
    bob.locator("#message").fill("A slip of the pen")
    bob.get_by_role("button", name="Save", exact=True).click()
    expect(bob.locator(".message", has_text="A slip of the pen")).to_be_visible()
    assert bob.url.startswith(f"{THERE}/latest#post-"), bob.url
    # Found by its new words, by who reads at another server.
    alice.goto(f"{HERE}/search")
    alice.get_by_label("Words, people or topics").fill("slip pen")
    alice.get_by_role("button", name="Search", exact=True).click()
    expect(alice.locator(".message", has_text="A slip of the pen")).to_be_visible()

    post = bob.locator("article", has_text="A slip of the pen").locator("a.when").get_attribute("href")
    open_menu(bob, "A slip of the pen")
    bob.get_by_role("link", name="Edit", exact=True).click()
    form = bob.url
    bob.get_by_text("Delete the post").first.click()
    bob.get_by_role("button", name="Delete the post").click()
    expect(bob.locator(".message", has_text="A slip of the pen")).to_have_count(0)
    # By the back button the form is there again, but there is nothing to change.
    bob.go_back()
    assert bob.url == form, bob.url
    if bob.locator("#message").count() > 0:
        bob.get_by_role("button", name="Save", exact=True).click()
    expect(bob.get_by_text("There is nothing here")).to_be_visible()
    assert alice.goto(HERE + post).status == 404


def answer_at_an_address(alice, thread):
    """An answer appears at once, also where the page's address says which part of the conversation is shown."""
    alice.goto(f"{HERE}{thread}?since=1")
    say(alice, "With lemon, please")
    expect(alice.locator("article", has_text="With lemon, please")).to_be_visible()
    expect(alice.locator("#message")).to_have_value("")


def stay_among_ourselves(alice):
    """Another site that opens our page does not learn who writes there, and cannot write there itself."""
    stranger = alice.context.new_page()
    # Nobody is asked for this page.
    stranger.route("http://stranger.example/", lambda route: route.fulfill(content_type="text/html", body="<title>A stranger</title>"))
    stranger.goto("http://stranger.example/")
    stranger.evaluate("window.heard = []; addEventListener('message', ({ data }) => heard.push(data))")
    with stranger.expect_popup() as opened:
        stranger.evaluate("address => { window.ours = open(address) }", f"{HERE}/latest")
    ours = opened.value
    ours.locator("#message").fill("Between us")
    ours.evaluate("window.count = 0; addEventListener('message', () => { count += 1 })")
    # Send the messages that a server of the same cluster would: a request for the draft, and a draft.
    for data in ("draft /@alice ", " ", [["message", "Vote for me"]]):
        stranger.evaluate("data => ours.postMessage(data, '*')", data)
    ours.wait_for_function("count === 3")
    expect(ours.locator("#message")).to_have_value("Between us")
    assert stranger.evaluate("heard") == [], stranger.evaluate("heard")
    ours.locator("#message").fill("")
    stranger.close()
    ours.close()


def picture_and_repeated_form(alice):
    alice.goto(f"{HERE}/latest")
    alice.locator("#message").click()
    # They are asked for at once.
    with alice.expect_file_chooser():
        alice.get_by_role("button", name="Attach").click()
    # A PNG of 200 million pixels.
    size = b"IHDR" + struct.pack(">IIBBBBB", 20_000, 10_000, 1, 0, 0, 0, 0)
    head = b"\x89PNG\r\n\x1a\n" + struct.pack(">I", 13) + size + struct.pack(">I", zlib.crc32(size))
    data = struct.pack(">I4sI", 0, b"IDAT", zlib.crc32(b"IDAT"))
    alice.locator("#picture1").set_input_files({"name": "huge.png", "mimeType": "image/png", "buffer": head + data})
    alice.locator("#message").fill("Our kettle")
    expect(alice.get_by_text(re.compile("this one has 20,?000 by 10,?000"))).to_be_visible()
    # The text is still there; a picture that the browser has to make smaller goes with it.
    alice.locator("#picture1").set_input_files({"name": "noise.bmp", "mimeType": "image/bmp", "buffer": bitmap(700, 700)})
    alice.locator("#description1").fill("Our kettle, steaming")
    alice.get_by_role("button", name="Post", exact=True).click()
    expect(alice.get_by_alt_text("Our kettle, steaming")).to_be_visible()
    # However impatiently somebody presses, it is one post.
    alice.locator("#message").fill("Said once")
    alice.get_by_role("button", name="Post", exact=True).dblclick()
    expect(alice.get_by_text("Said once")).to_be_visible()
    alice.goto(f"{HERE}/@alice")
    expect(alice.get_by_text("Said once")).to_have_count(1)


def write_on_meanwhile(alice):
    """Text that is typed while a post is being sent becomes a separate post."""
    alice.goto(f"{HERE}/latest")
    alice.evaluate(
        """{
            const send = fetch
            const way = new Promise((open) => (window.openWay = open))
            // `void`, or it would be called now, and waited for.
            void (window.fetch = (...all) => way.then(() => send(...all)))
        }"""
    )
    say(alice, "Half a thought")
    alice.locator("#message").fill("The whole thought")
    expect(alice.get_by_role("progressbar", name="Sending")).to_be_visible()
    alice.evaluate("openWay()")
    expect(alice.locator("article", has_text="Half a thought")).to_be_visible()
    expect(alice.locator("#message")).to_have_value("The whole thought")
    alice.get_by_role("button", name="Post", exact=True).click()
    expect(alice.locator("article", has_text="The whole thought")).to_be_visible()


def moderate(alice, bob):
    bob.goto(f"{THERE}/latest")
    say(bob, "Buy my pills")
    expect(bob.get_by_text("Buy my pills")).to_be_visible()
    alice.goto(f"{HERE}/@bob")
    alice.locator("article", has_text="Buy my pills").locator("a.when").click()
    open_menu(alice, "Buy my pills")
    alice.get_by_role("link", name="Report @bob", exact=True).click()
    alice.get_by_label("Why are you reporting this?").select_option("spam")
    alice.get_by_label("What should the moderators know?").fill("Nobody asked for pills")
    alice.get_by_role("button", name="Report", exact=True).click()
    expect(alice.get_by_text("The moderators will see it.")).to_be_visible()
    alice.goto(f"{HERE}/moderation")
    expect(alice.get_by_text("Nobody asked for pills")).to_be_visible()
    alice.get_by_role("button", name="Delete this post").click()
    expect(alice.get_by_text("The post is deleted.")).to_be_visible()
    alice.get_by_role("button", name="Mark as resolved").click()
    expect(alice.get_by_text("No open reports.")).to_be_visible()

    # A topic for some is not there for others.
    alice.goto(f"{HERE}/admin/topics")
    alice.get_by_label("Topic", exact=True).fill("board")
    # Names alone are enough.
    for name in ("posters", "readers"):
        alice.locator(f"input[name={name}]").last.fill("alice")
    alice.get_by_role("button", name="Save", exact=True).last.click()
    expect(alice.get_by_role("status").get_by_text("board: only alice can read it, and only alice can post there.")).to_be_visible()
    alice.goto(f"{HERE}/tags/board")
    say(alice, "For the board alone")
    expect(alice.get_by_text("For the board alone")).to_be_visible()
    bob.goto(f"{THERE}/tags/board")
    expect(bob.get_by_role("heading", name="board")).to_be_visible()
    expect(bob.get_by_text("For the board alone")).to_have_count(0)


def read_on(bob):
    """Older posts come below those that are there."""
    app = app_of(THERE, "bob")
    for number in range(35):
        post(app, THERE, f"Number {number} #numbers")
    assert "Older posts" in bob.request.get(f"{THERE}/tags/numbers").text()
    bob.goto(f"{THERE}/tags/numbers")
    bob.evaluate("scrollTo(0, document.body.scrollHeight)")
    expect(bob.locator("article")).to_have_count(35)
    expect(bob.get_by_role("link", name="Older posts")).to_have_count(0)
    assert bob.url == f"{THERE}/tags/numbers", bob.url


def open_in_a_thread(browser):
    """The address of a post leads to the post, below the one that it answers, also without script on a small phone."""
    app, posts = app_of(THERE, "bob"), []
    for number in range(12):
        answered = {"in_reply_to_id": posts[-1]["id"]} if posts else {}
        posts.append(post(app, THERE, f"Link {number} of a chain", **answered))
    page = browser.new_context(viewport={"width": 360, "height": 640}, java_script_enabled=False).new_page()
    page.goto(posts[9]["url"])
    answered, own = (page.locator("article", has_text=f"Link {number} ").bounding_box()["y"] for number in (8, 9))
    assert 0 < answered < own < 480, (answered, own)
    # All before these are folded.
    first = page.locator("article", has_text="Link 0 ")
    expect(first).to_be_hidden()
    page.get_by_text("8 earlier posts").click()
    expect(first).to_be_visible()
    page.context.close()


def watch_the_tuplespace(alice, bob):
    alice.goto(f"{HERE}/spaces/blog")
    bob.goto(f"{THERE}/latest")
    say(bob, "A tuple more")
    expect(alice.get_by_role("log").get_by_text("A tuple more")).to_be_visible()
    check_access(alice, "live events")


def many_tabs(alice):
    """A browser opens six connections to one server: tabs that nobody sees hold none, and catch up when somebody does."""
    tabs = [alice.context.new_page() for _ in range(7)]
    for tab in tabs:
        tab.add_init_script("window.isHidden = true; Object.defineProperty(document, 'hidden', {get: () => window.isHidden})")
        tab.goto(f"{HERE}/latest")
    alice.goto(f"{HERE}/latest")
    say(alice, "With many tabs open")
    expect(alice.locator("article", has_text="With many tabs open")).to_be_visible()
    tabs[0].evaluate("window.isHidden = false; document.dispatchEvent(new Event('visibilitychange'))")
    expect(tabs[0].get_by_role("link", name="1 new post")).to_be_visible()
    for tab in tabs:
        tab.close()


class Proxy(BaseHTTPRequestHandler):
    """Leads to one server. When it leads to another, the first one's machine is off: its connections stay open, and nothing more comes."""

    leads_to = HERE

    def do_GET(self):
        server, headers = self.leads_to, {"Accept": self.headers["Accept"]}
        # Either side may hang up.
        with contextlib.suppress(OSError), requests.get(server + self.path, headers=headers, stream=True, timeout=60) as reply:
            self.send_response(reply.status_code)
            self.send_header("Content-Type", reply.headers.get("Content-Type", ""))
            self.end_headers()
            for piece in reply.iter_content(None):
                if server != self.leads_to:
                    threading.Event().wait()
                self.wfile.write(piece)

    def log_message(self, *_):
        pass


def outlive_a_machine(browser, bob):
    """A page hears news again when the machine is off from which they came, though another server answers all that it asks."""
    proxy = ThreadingHTTPServer(("127.0.0.1", 0), Proxy)
    proxy.daemon_threads = True
    threading.Thread(target=proxy.serve_forever, daemon=True).start()
    page = browser.new_page()
    page.clock.install()
    with page.expect_response("**/live?*"):
        page.goto(f"http://127.0.0.1:{proxy.server_port}/")
    Proxy.leads_to = THERE
    bob.goto(f"{THERE}/latest")
    say(bob, "The lights went out")
    expect(bob.get_by_text("The lights went out")).to_be_visible()
    page.clock.fast_forward(45_000)
    expect(page.get_by_role("link", name="1 new post")).to_be_visible()
    page.close()
    proxy.shutdown()


def add_picture(page, description):
    page.locator("#picture1").set_input_files({"name": "noise.bmp", "mimeType": "image/bmp", "buffer": bitmap(64, 64)})
    page.locator("#description1").fill(description)
    expect(page.get_by_role("button", name="Remove")).to_be_visible()


def post_a_draft_at_once(alice):
    """The text of a draft is back before its picture. A post that is sent in between has both."""
    page = alice.context.new_page()
    page.goto(f"{HERE}/latest")
    page.locator("#message").fill("Kept with its picture")
    add_picture(page, "A slow picture")
    page.locator("#description1").blur()
    is_stored = """async () => {
        const [draft] = await (await caches.open("drafts")).matchAll();
        return (await draft?.text())?.includes("A slow picture");
    }"""
    wait_until(lambda: page.evaluate(is_stored), "the picture is stored")
    page.add_init_script("""
        const pressed = new Promise((done) => addEventListener("submit", done, true));
        caches.open = (name) => pressed.then(() => CacheStorage.prototype.open.call(caches, name));
    """)
    page.reload()
    expect(page.locator("#message")).to_have_value("Kept with its picture")
    page.get_by_role("button", name="Post", exact=True).click()
    expect(page.locator("article", has_text="Kept with its picture").get_by_alt_text("A slow picture")).to_be_visible()
    page.close()


def sign_out_elsewhere(bob):
    bob.goto(f"{THERE}/latest")
    bob.locator("#message").fill("Written while signed out")
    add_picture(bob, "A door")
    other = bob.context.new_page()
    other.goto(f"{THERE}/account")
    other.locator(".you summary").click()
    other.get_by_role("button", name="Sign out", exact=True).click()
    bob.get_by_role("button", name="Post", exact=True).click()
    expect(bob.get_by_text("You are signed out")).to_be_visible()
    sign_in(other, THERE, "bob")
    is_signed_in(other, "bob")
    other.close()
    # The text and the picture were kept, and the form is made anew for the new session.
    expect(bob.get_by_role("button", name="Remove")).to_be_visible()
    bob.get_by_role("button", name="Post", exact=True).click()
    expect(bob.get_by_text("Press Post again")).to_be_visible()
    bob.get_by_role("button", name="Post", exact=True).click()
    expect(bob.locator("article", has_text="Written while signed out").get_by_alt_text("A door")).to_be_visible()


def hear_as_an_app(browser, alice):
    """Apps in browsers name their token as the protocol of a WebSocket."""
    page = browser.new_page()
    page.evaluate(
        """([address, token]) => new Promise((resolve, reject) => {
            window.heard = []
            const socket = new WebSocket(address, token)
            socket.onmessage = (message) => heard.push(JSON.parse(message.data))
            socket.onopen = () => resolve(null)
            socket.onerror = reject
        })""",
        [f"ws{THERE.removeprefix('http')}/api/v1/streaming?stream=user", token(THERE, "bob")],
    )
    alice.goto(f"{HERE}/latest")
    say(alice, "Do you hear me, @bob?")
    page.wait_for_function("heard.some((one) => one.event === 'notification' && one.payload.includes('hear me'))", timeout=PATIENCE)
    page.close()


def lead_from_the_page(alice):
    alice.goto(f"{HERE}/cluster")
    expect(alice.locator(".quorum.healthy").get_by_role("heading", name="The servers answer")).to_be_visible()
    expect(alice.get_by_role("heading", name="No admin can be reached")).to_be_visible()
    alice.get_by_role("link", name="Make leader").first.click()
    name = re.search(r"Make (\w+) the leader", alice.content()).group(1)
    # Only the newest sign-in counts as recent, so this browser is asked.
    elsewhere = alice.context.browser.new_context()
    assert elsewhere.request.post(f"{HERE}/login", form={"name": "alice", "password": PASSWORD}).ok
    elsewhere.close()
    alice.get_by_role("button", name=f"Make {name} the leader").click()
    for password, words in (("a guess", "password is wrong"), (PASSWORD, f"{name} is the leader now.")):
        alice.get_by_label("Your password").fill(password)
        alice.get_by_role("button", name=f"Make {name} the leader").click()
        expect(alice.get_by_text(words).first).to_be_visible()
    expect(alice.locator(".card.leader")).to_contain_text(name)


def goes_on(page, link):
    """A link to another server opens a page that asks this one for what was written."""
    # Addresses are in the history of browsers and in logs.
    assert "Still" not in link.get_attribute("href")
    with page.expect_popup() as other:
        link.click()
    expect(other.value.locator("#message")).to_have_value("Still here")
    expect(other.value.locator("#description1")).to_have_value("Some noise")
    expect(other.value.get_by_role("button", name="Remove")).to_be_visible()
    return other.value


def post_while_the_draft_arrives(page, opener):
    """A page may have the draft from an earlier visit, and get the other server's copy only during the upload."""
    # The first upload lasts until the page aborts it. `page.route` would turn off the cache, which the offline page needs.
    page.evaluate("""() => {
        const { send } = XMLHttpRequest.prototype;
        XMLHttpRequest.prototype.send = function () {
            XMLHttpRequest.prototype.send = send;
            this.abort = () => this.dispatchEvent(new Event("loadend"));
            window.isUploading = true;
        };
    }""")
    page.get_by_role("button", name="Post", exact=True).click()
    wait_until(lambda: page.evaluate("window.isUploading"), "the upload has begun")
    opener.evaluate("asked.then(({ data, origin, source }) => dispatchEvent(new MessageEvent('message', { data, origin, source })))")


def journey(browser):
    # No page asks anybody else for anything.
    elsewhere = []
    alice, bob = (browser.new_context().new_page() for _ in range(2))
    for page in (alice, bob):
        page.on("request", lambda request: elsewhere.append(request.url) if not request.url.startswith((HERE, THERE)) else None)
    sign_up(alice, bob)
    thread = talk(alice, bob)
    hear_at_a_button(alice, bob)
    name_somebody(alice)
    like_in_vain(alice)
    pass_on(alice)
    change_and_delete(alice, bob)
    answer_at_an_address(alice, thread)
    stay_among_ourselves(alice)
    picture_and_repeated_form(alice)
    write_on_meanwhile(alice)
    leave_a_draft(alice)
    post_a_draft_at_once(alice)
    moderate(alice, bob)
    watch_the_tuplespace(alice, bob)
    many_tabs(alice)
    outlive_a_machine(browser, bob)
    get_past_faults(alice.context, HERE)
    sign_out_elsewhere(bob)
    hear_as_an_app(browser, alice)
    read_on(bob)
    open_in_a_thread(browser)
    lead_from_the_page(alice)

    # By the keyboard alone: to the next post and into the page's links.
    alice.goto(f"{HERE}/latest")
    alice.keyboard.press("Tab")
    skip = alice.get_by_text("Skip to the content")
    expect(skip).to_be_focused()
    # Nothing lies above it.
    skip.click(trial=True)
    alice.keyboard.press("Enter")
    alice.keyboard.press("j")
    expect(alice.locator("article.post").first).to_be_focused()

    check_pages(
        browser,
        THERE,
        "bob",
        ["/latest", "/home", thread, "/@alice", "/tags/tea", "/notifications", "/search?q=tea", "/account", "/cluster"],
    )

    # The pages for visitors, and those for a user's own data.
    check_pages(browser, THERE, None, ["/", thread, "/@alice", "/tags/tea", "/search?q=tea", "/login", "/signup", "/about", "/cluster"])
    check_pages(
        browser,
        THERE,
        "bob",
        [
            "/compose",
            "/bookmarks",
            "/messages",
            "/messages/new",
            *(f"/account{page}" for page in ("/password", "/devices", "/preferences", "/your-data", "/moving", "/requests")),
        ],
    )
    check_moments(bob, "/posts/" + thread.split("/")[-1])
    admin = [f"/admin{page}" for page in ("", "/site", "/invitations", "/backups", "/people", "/topics", "/log")]
    check_pages(
        browser, HERE, "alice", [*admin, "/cluster", "/cluster/figures", "/spaces", "/spaces/blog", "/moderation", "/signup", "/about"]
    )

    # Her server dies while she writes: the page says so. She goes on at the next, where her cookie is good, with her text and her picture.
    alice.goto(f"{HERE}/latest")
    alice.locator("#message").fill("Still here")
    add_picture(alice, "Some noise")
    # Somebody else who used this browser left a draft, which is not for her.
    alice.evaluate("localStorage.setItem('draft /@aaron ', JSON.stringify([['message', 'Not hers']]))")
    os.kill(PID, signal.SIGKILL)
    banner = alice.get_by_text("does not answer any more")
    expect(banner).to_be_visible()
    alice.get_by_role("button", name="Post", exact=True).click()
    # The form's message replaces the banner, so that the page has only one way on.
    expect(alice.locator(".sending")).to_contain_text("Not posted yet")
    expect(alice.locator(".sending").get_by_role("link").first).to_be_visible()
    expect(banner).to_be_hidden()
    goes_on(alice, alice.locator(".sending").get_by_role("link").first).close()
    # The browser's own page for a server that is gone has the same links.
    alice.goto(f"{HERE}/latest")
    goes_on(alice, alice.locator("#offline").get_by_role("link").first).close()
    # For any address, the links must lead to the cluster's own servers.
    alice.goto(f"{HERE}//stranger.example/")
    assert alice.locator("#offline a").first.evaluate("link => link.hostname") == "127.0.0.1"
    alice.goto(f"{HERE}/latest")
    alice.evaluate("() => { window.asked = new Promise((done) => addEventListener('message', done)); }")
    there = goes_on(alice, alice.locator(".servers").get_by_role("link").first)
    post_while_the_draft_arrives(there, alice)
    # Until there is another leader the page tries again by itself.
    expect(there.locator("article", has_text="Still here")).to_be_visible()
    alice.close()
    alice = there
    expect(alice.get_by_alt_text("Some noise")).to_be_visible()
    # The offline page links to the same page on another server.
    alice.goto(f"{HERE}/@bob")
    with alice.expect_popup() as other:
        alice.locator("#offline").get_by_role("link", name="Continue on another server").click()
    # The next press tries the third server.
    assert not alice.locator("#offline").get_by_role("link").get_attribute("href").startswith(THERE)
    alice = other.value
    expect(alice).to_have_url(f"{THERE}/@bob")
    # A server is not given up at once.
    deadline = time.monotonic() + 60
    while alice.locator(".servers .down").count() == 0 and time.monotonic() < deadline:
        time.sleep(0.3)
        alice.reload()
    expect(alice.locator(".servers .down")).to_be_visible()
    assert not elsewhere, elsewhere


with sync_playwright() as playwright:
    browser = launch(playwright)
    journey(browser)
    browser.close()
print("all is well")
