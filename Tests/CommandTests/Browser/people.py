"""Four people do what they came for, at one server: people.py SECRET ADDRESS FOLDER

An admin who runs the place of a club, somebody with a phone, somebody with a screen reader, and somebody who reads a lot at a desktop.
FOLDER gets pictures of what they see, and `index.html`, which shows them all.
"""

import contextlib
import json
import socket
import sys
import threading
import time
from html import escape
from pathlib import Path
from urllib.parse import urlsplit

import requests
from playwright.sync_api import expect, sync_playwright

from browsing import PASSWORD, app_of, bitmap, check_access, invite, is_signed_in, launch, open_menu, post, say, set_up, sign_in

SECRET, HERE, FOLDER = sys.argv[1], sys.argv[2], Path(sys.argv[3])
RESOURCES = Path(__file__).parents[3] / "Sources/Social/WebResources"
# A first visit takes at most so many bytes, whatever the browser loads.
FIRST_VISIT = 40_000
# A member's first visit misses that limit by at most this much. The number may only fall.
KNOWN_EXCESS = 20_000
PICTURES = ["*/avatars/*", "*/media/*", "*/site/*"]
SCREENS = {"phone": {"width": 390, "height": 844}, "desktop": {"width": 1280, "height": 860}}


class Album:
    """Pictures of each step: on a phone and on a desktop, by day and by night."""

    def __init__(self):
        FOLDER.mkdir(parents=True, exist_ok=True)
        self.rows = []

    def add(self, page, name, words):
        former, cells = page.viewport_size, []
        for screen, size in SCREENS.items():
            page.set_viewport_size(size)
            for scheme in ("light", "dark"):
                page.emulate_media(color_scheme=scheme)
                file = f"{name}-{screen}-{scheme}.jpeg"
                page.screenshot(path=FOLDER / file, animations="disabled", quality=80, type="jpeg")
                cells.append(f'<td><a href="{file}"><img src="{file}" alt="{screen}, {scheme}" height="420"></a>')
        page.set_viewport_size(former)
        self.rows.append(f"<tr><th>{escape(words)}{''.join(cells)}")
        (FOLDER / "index.html").write_text(f'<!DOCTYPE html><meta charset="utf-8"><title>Pages</title><table>{"".join(self.rows)}</table>')


def fill_the_place(invitation):
    """Invites the people of the demo, who write as they do there. Returns their programs by name."""
    threads = json.loads((RESOURCES / "sample-posts.json").read_text())[:16]
    apps = {}

    def write(entry, answered=None):
        more = {"in_reply_to_id": answered} if answered else {}
        written = post(apps[entry["user"]], HERE, entry["message"], language=entry.get("language", "en"), **more)
        for reply in entry.get("replies", []):
            write(reply, written["id"])

    def names(entry):
        yield entry["user"]
        for reply in entry.get("replies", []):
            yield from names(reply)

    for name in sorted({name for thread in threads for name in names(thread)}):
        form = {"name": name, "password": PASSWORD, "invitation": invitation}
        assert requests.post(f"{HERE}/signup", data=form, timeout=60, allow_redirects=False).status_code == 303, name
        apps[name] = app_of(HERE, name)
    # The first of them is to be the newest.
    for thread in reversed(threads):
        write(thread)
    return apps


def found_a_place(anna, album):
    """The admin names her choir's place, writes rules, and invites everybody by one link. Returns the invitation."""
    set_up(anna, HERE, SECRET, "anna")
    album.add(anna, "admin-first-steps", "Admin: what a new place needs")
    anna.get_by_role("link", name="Name this place").click()
    anna.get_by_label("Name", exact=True).fill("The harbour choir")
    anna.get_by_label("Description", exact=True).fill("Where our choir and its friends talk.")
    anna.get_by_label("Rules", exact=True).fill("Be kind.\nNo advertising.")
    anna.get_by_label("Contact", exact=True).fill("+49 30 1234567")
    anna.get_by_role("button", name="Save", exact=True).click()
    expect(anna.get_by_text("Saved. Everybody can see it now.")).to_be_visible()
    anna.goto(f"{HERE}/admin")
    invitation = invite(anna, 30)
    album.add(anna, "admin-invitations", "Admin: one link for thirty people")
    # In one topic only she writes, and everybody can answer.
    anna.goto(f"{HERE}/admin/topics")
    anna.get_by_label("Topic", exact=True).fill("rehearsals")
    anna.locator("input[name=posters]").last.fill("anna")
    anna.get_by_role("button", name="Save", exact=True).last.click()
    expect(anna.get_by_text("only anna can post there.").first).to_be_visible()
    anna.goto(f"{HERE}/latest")
    say(anna, "We sing on Thursday at seven. Bring water and a pencil. #rehearsals")
    expect(anna.locator("article", has_text="Bring water")).to_be_visible()
    return invitation


def come_by_phone(context, invitation, album):
    """The phone user signs up, finds people, and posts pictures and a poll."""
    paula = context.new_page()
    paula.goto(f"{HERE}/signup?invitation={invitation}")
    expect(paula.get_by_text("You are invited to The harbour choir.")).to_be_visible()
    expect(paula.get_by_text("No advertising.")).to_be_visible()
    album.add(paula, "phone-sign-up", "Phone: invited, with the rules")
    paula.get_by_label("User name").fill("paula")
    paula.get_by_label("Password").fill(PASSWORD)
    paula.locator("main button[type=submit]").click()
    is_signed_in(paula, "paula")

    paula.locator("#avatar").set_input_files({"name": "me.bmp", "mimeType": "image/bmp", "buffer": bitmap(200, 200, 11)})
    paula.locator("#picture").get_by_role("button", name="Save").click()
    expect(paula.get_by_text("Profile saved.")).to_be_visible()
    paula.get_by_role("button", name="Follow – mira").click()
    expect(paula.locator(".told")).to_contain_text("You now follow @mira.")
    album.add(paula, "phone-first-minute", "Phone: the first minute")

    paula.get_by_role("link", name="New post", exact=True).click()
    expect(paula.locator("#message")).to_be_focused()
    paula.locator("#message").fill("Two views of the harbour #boats")
    with paula.expect_file_chooser() as chooser:
        paula.get_by_role("button", name="Attach").click()
    chooser.value.set_files([{"name": f"{seed}.bmp", "mimeType": "image/bmp", "buffer": bitmap(300, 200, seed)} for seed in (3, 5)])
    expect(paula.get_by_role("button", name="Remove")).to_have_count(2)
    for number, words in ((1, "The pier at sunrise"), (2, "Gulls on the mast")):
        paula.locator(f"#description{number}").fill(words)
    album.add(paula, "phone-new-post", "Phone: two pictures with descriptions")
    paula.get_by_role("button", name="Post", exact=True).click()
    # She is back where she was.
    expect(paula.get_by_alt_text("Gulls on the mast")).to_be_visible()
    assert urlsplit(paula.url).path == "/home", paula.url
    album.add(paula, "phone-home", "Phone: back at home, with the new post")

    paula.locator("#message").fill("Cake after the concert?")
    paula.get_by_role("checkbox", name="Poll").click()
    paula.locator("#option1").fill("Cake")
    paula.locator("#option2").fill("More cake")
    paula.get_by_role("button", name="Post", exact=True).click()
    expect(paula.locator("article", has_text="More cake")).to_be_visible()
    return paula


def talk(paula, anna, album):
    """A vote, a private message, and somebody who is muted by mistake."""
    anna.goto(f"{HERE}/@paula")
    anna.get_by_role("radio", name="More cake").check()
    anna.get_by_role("button", name="Vote").click()
    expect(anna.get_by_text("your vote", exact=True)).to_be_visible()
    paula.goto(f"{HERE}/@anna")
    paula.get_by_role("link", name="Message", exact=True).click()
    expect(paula.locator("#message")).to_be_focused()
    paula.locator("#message").fill("Can I bring my brother?")
    paula.get_by_role("button", name="Send", exact=True).click()
    expect(paula.get_by_text("A private conversation with:")).to_be_visible()
    expect(anna.locator("#mail .badge")).to_have_text("1")
    anna.goto(f"{HERE}/messages")
    anna.get_by_role("link", name="Can I bring my brother?").click()
    anna.locator("#message").fill("Of course!")
    anna.get_by_role("button", name="Send", exact=True).click()
    expect(paula.get_by_text("Of course!", exact=True)).to_be_visible()
    album.add(paula, "phone-messages", "Phone: a private conversation")

    paula.goto(f"{HERE}/latest")
    pills = paula.locator("article", has_text="Buy my pills")
    open_menu(paula, "Buy my pills")
    album.add(paula, "phone-menu", "Phone: the menu of a post")
    paula.get_by_role("button", name="Mute @troll_77").click()
    expect(pills).to_be_hidden()
    paula.get_by_role("button", name="Undo").click()
    expect(pills).to_be_visible()
    open_menu(paula, "Buy my pills")
    paula.get_by_role("link", name="Report @troll_77").click()
    paula.get_by_label("Why are you reporting this?").select_option("spam")
    paula.get_by_role("button", name="Report", exact=True).click()
    expect(paula.get_by_text("The moderators will see it.")).to_be_visible()


def ask_first(paula, anna, album):
    """The phone user approves her followers, and answers the first one from her notifications."""
    paula.goto(f"{HERE}/account/preferences")
    paula.get_by_label("I approve who follows me").check()
    paula.get_by_role("button", name="Save", exact=True).click()
    expect(paula.get_by_text("Preferences saved.")).to_be_visible()
    anna.goto(f"{HERE}/@paula")
    anna.get_by_role("button", name="Follow", exact=True).click()
    expect(anna.get_by_text("Requested")).to_be_visible()
    paula.goto(f"{HERE}/notifications")
    album.add(paula, "phone-request", "Phone: somebody wants to follow")
    check_access(paula, "a request to follow")
    paula.get_by_role("button", name="Accept – anna").click()
    expect(paula.get_by_text("@anna follows you now.")).to_be_visible()
    anna.goto(f"{HERE}/@paula")
    expect(anna.get_by_role("button", name="Unfollow", exact=True)).to_be_visible()
    # Everybody else may follow her at once.
    paula.goto(f"{HERE}/account/preferences")
    paula.get_by_label("I approve who follows me").uncheck()
    paula.get_by_role("button", name="Save", exact=True).click()
    expect(paula.get_by_text("Preferences saved.")).to_be_visible()


def look_after_the_place(anna, album):
    """The admin decides about the report, and helps somebody who forgot her password."""
    anna.goto(f"{HERE}/moderation")
    album.add(anna, "admin-reports", "Admin: a report")
    anna.locator("summary", has_text="Suspend").click()
    anna.locator("details[open] textarea[name=reason]").fill("Advertising")
    anna.get_by_role("button", name="Suspend", exact=True).click()
    expect(anna.get_by_text("troll_77 is suspended")).to_be_visible()
    expect(anna.get_by_role("button", name="Undo")).to_be_visible()
    anna.goto(f"{HERE}/admin/people/paula")
    anna.get_by_role("link", name="Create a link").click()
    anna.get_by_role("button", name="Create a link").click()
    # Her sign-in may be older than ten minutes by now.
    expect(anna.locator("#notice-secret, #password")).to_be_visible()
    if anna.url.endswith("/confirm"):
        anna.get_by_label("Your password").fill(PASSWORD)
        anna.get_by_role("button", name="Create a link").click()
    expect(anna.locator("#notice-secret")).to_have_value(f"{HERE}/new-password?code=" + anna.locator("#notice-secret").input_value()[-43:])
    album.add(anna, "admin-person", "Admin: a link for a forgotten password")
    anna.goto(f"{HERE}/cluster")
    expect(anna.locator(".quorum.healthy").get_by_role("heading", name="The servers answer")).to_be_visible()
    expect(anna.get_by_role("heading", name="No admin can be reached")).to_be_visible()
    album.add(anna, "admin-servers", "Admin: the servers")


def tab_to(page, name):
    """Goes on by the Tab key to the control with this name."""
    for _ in range(150):
        page.keyboard.press("Tab")
        words = "() => { const { labels, textContent } = document.activeElement; return (labels?.[0]?.textContent ?? textContent).trim() }"
        if page.evaluate(words).startswith(name):
            return
    raise AssertionError(f"no Tab leads to {name}")


def listen(context, invitation, album):
    """The screen-reader user needs only keys, and hears what they do, in her own language."""
    words = json.loads((RESOURCES / "Languages/ja.json").read_text())
    sora = context.new_page()
    sora.goto(f"{HERE}/signup?invitation={invitation}")
    assert sora.locator("html").get_attribute("lang") == "ja"
    tab_to(sora, words["User name"])
    sora.keyboard.type("sora")
    tab_to(sora, words["Password"])
    sora.keyboard.type(PASSWORD)
    sora.keyboard.press("Enter")
    is_signed_in(sora, "sora")
    check_access(sora, "home in Japanese")
    # The focus stays at the button, and a line says what it did.
    tab_to(sora, words["Follow"])
    sora.keyboard.press("Enter")
    expect(sora.locator(":focus")).to_contain_text(words["Unfollow"])
    expect(sora.locator(".told")).to_contain_text(words["You now follow {1}."].replace("{1}", ""))
    # Her own text and other users' posts are marked with their language, for screen readers.
    sora.keyboard.press("n")
    expect(sora.locator("#message")).to_be_focused()
    sora.keyboard.type("歌は得意ではありませんが、よろしくお願いします。")
    sora.keyboard.press("Control+Enter")
    own = sora.locator("article", has_text="よろしくお願いします")
    expect(own).to_be_focused()
    expect(own.locator(".content")).to_have_attribute("lang", "ja")
    album.add(sora, "reader-home", "Screen reader: home in Japanese")
    sora.goto(f"{HERE}/latest")
    sora.keyboard.press("j")
    sora.keyboard.press("j")
    expect(sora.locator(":focus .content")).to_have_attribute("lang", "en")
    sora.keyboard.press("l")
    expect(sora.locator(".told")).to_contain_text(words["You like this post."])
    check_access(sora, "everyone in Japanese")


def read_a_lot(theo, apps, album):
    """The heavy reader: a link into a long conversation, search, a list, a filter and a quote."""
    thread = []
    for number in range(50):
        answered = {"in_reply_to_id": thread[-1]["id"]} if thread else {}
        thread.append(post(apps[("claire", "jonas")[number % 2]], HERE, f"Verse {number} of the longest song", **answered))
    theo.goto(thread[24]["url"])
    top = theo.locator("article.main").bounding_box()["y"]
    assert 0 < top < 600, top
    album.add(theo, "desktop-thread", "Heavy reader: a link into a conversation of 50 posts")
    post(apps["mira"], HERE, "@claire Is there a refrain?", in_reply_to_id=thread[24]["id"])
    # It counts this one alone, and none that was there.
    theo.get_by_role("link", name="1 new reply", exact=True).click()
    expect(theo.get_by_text("Is there a refrain?")).to_be_visible()

    theo.goto(f"{HERE}/search")
    theo.locator("#q").fill("song from:claire -refrain")
    theo.keyboard.press("Enter")
    expect(theo.locator("article", has_text="Verse 48")).to_be_visible()
    expect(theo.locator("article", has_text="Verse 49")).to_have_count(0)
    album.add(theo, "desktop-search", "Heavy reader: search by conditions")
    theo.get_by_role("button", name="With a poll").click()
    expect(theo.get_by_text("No post matches all of this.")).to_be_visible()
    theo.get_by_role("link", name="Remove has:poll").click()
    expect(theo.locator("article", has_text="Verse 48")).to_be_visible()

    theo.goto(f"{HERE}/account/filters/new")
    theo.get_by_label("Word or phrase 1").fill("AI")
    theo.get_by_role("button", name="Save", exact=True).click()
    expect(theo.get_by_text("Filter saved.")).to_be_visible()
    post(apps["jonas"], HERE, "AI wrote my shopping list")
    post(apps["claire"], HERE, "J'ai faim", language="fr")
    theo.goto(f"{HERE}/latest")
    expect(theo.get_by_text("J'ai faim")).to_be_visible()
    expect(theo.get_by_text("AI wrote my shopping list")).to_have_count(1)
    expect(theo.get_by_text("AI wrote my shopping list")).to_be_hidden()
    open_menu(theo, "J'ai faim")
    theo.get_by_role("link", name="Quote", exact=True).click()
    say(theo, "Who is not?")
    expect(theo.locator("article", has_text="Who is not?").locator(".quoted")).to_contain_text("J'ai faim")
    album.add(theo, "desktop-everyone", "Heavy reader: a filter and a quote")


def collect(theo, paula, album):
    """Lists are for oneself, and collections for others."""
    theo.goto(f"{HERE}/lists")
    theo.get_by_label("Name of the list").fill("Singers")
    theo.get_by_role("button", name="Create").click()
    expect(theo.get_by_text("Now add people to it.")).to_be_visible()
    theo.goto(f"{HERE}/collections")
    theo.get_by_label("Name of the collection").fill("Good neighbours")
    theo.get_by_label("Description").fill("They write about what happens around here.")
    theo.get_by_role("button", name="Create").click()
    for name in ("claire", "tomas"):
        theo.get_by_label("Name of a person").fill(name)
        theo.get_by_role("button", name="Search", exact=True).click()
        theo.get_by_role("button", name=f"Add – {name}").click()
        expect(theo.get_by_role("button", name=f"Remove – {name}")).to_be_visible()
    album.add(theo, "desktop-edit-collection", "Heavy reader: a collection for others")
    theo.goto(f"{HERE}/users/claire/lists")
    theo.get_by_role("button", name="Add – Singers").click()
    expect(theo.get_by_role("button", name="Remove – Singers")).to_be_visible()
    theo.goto(f"{HERE}/lists")
    theo.get_by_role("link", name="Singers", exact=True).click()
    expect(theo.get_by_text("J'ai faim")).to_be_visible()

    paula.goto(f"{HERE}/@theo")
    paula.get_by_role("link", name="1 collection").click()
    paula.get_by_role("link", name="Good neighbours", exact=True).click()
    album.add(paula, "phone-collection", "Phone: somebody's collection")
    paula.get_by_role("button", name="Follow all").click()
    expect(paula.get_by_text("You now follow")).to_be_visible()
    expect(paula.get_by_role("button", name="Unfollow – claire")).to_be_visible()


class Scale:
    """Leads to the server, and weighs all that comes back."""

    def __init__(self):
        self.weights = []
        self.socket = socket.create_server(("127.0.0.1", 0))
        self.address = f"http://127.0.0.1:{self.socket.getsockname()[1]}"
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        place = urlsplit(HERE)
        # It ends with its socket.
        with contextlib.suppress(OSError):
            while True:
                browser, server = self.socket.accept()[0], socket.create_connection((place.hostname, place.port))
                threading.Thread(target=self.carry, args=(browser, server, []), daemon=True).start()
                threading.Thread(target=self.carry, args=(server, browser, self.weights), daemon=True).start()

    def carry(self, source, sink, weights):
        with contextlib.suppress(OSError):
            while data := source.recv(65_536):
                weights.append(len(data))
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)


def weigh(page, path):
    """All responses together, with their headers, for a browser that has never been here."""
    scale = Scale()
    page.goto(scale.address + path)
    expect(page.locator("article").first).to_be_visible()
    weight = 0
    # Until nothing more comes.
    while weight != sum(scale.weights):
        weight = sum(scale.weights)
        time.sleep(1)
    scale.socket.close()
    return weight


def weigh_a_first_visit(browser, album):
    for screen, size in SCREENS.items():
        page = browser.new_context(viewport=size).new_page()
        weight = weigh(page, "/")
        album.add(page, f"visitor-{screen}", f"A first visit ({screen}): {weight} bytes")
        print(f"a first visit on a {screen} takes {weight} bytes")
        assert weight <= FIRST_VISIT, weight
        page.context.close()


def weigh_a_members_first_visit(browser, name, apps):
    """A full page of Home, without photos and avatars. The member follows everybody for the time of the visit."""
    own = app_of(HERE, name)
    people = [app.get(f"{HERE}/api/v1/accounts/verify_credentials", timeout=60).json()["id"] for app in apps.values()]
    assert all(own.post(f"{HERE}/api/v1/accounts/{person}/follow", timeout=60).ok for person in people)
    # Signing in happens elsewhere, so that this browser's cache is empty.
    other = browser.new_page()
    sign_in(other, HERE, name)
    context = browser.new_context(viewport=SCREENS["phone"])
    context.add_cookies(other.context.cookies())
    other.close()
    page = context.new_page()
    tools = context.new_cdp_session(page)
    tools.send("Network.enable")
    tools.send("Network.setBlockedURLs", {"urls": PICTURES})
    weight = weigh(page, "/home")
    is_signed_in(page, name)
    expect(page.get_by_role("link", name="Older posts")).to_have_count(1)
    print(f"a member's first visit takes {weight} bytes")
    assert weight <= FIRST_VISIT + KNOWN_EXCESS, weight
    context.close()
    assert all(own.post(f"{HERE}/api/v1/accounts/{person}/unfollow", timeout=60).ok for person in people)


def journey(playwright, browser):
    album = Album()
    anna, theo = (browser.new_context(viewport=SCREENS["desktop"]).new_page() for _ in range(2))
    invitation = found_a_place(anna, album)
    apps = fill_the_place(invitation)
    for name in ("theo", "troll_77"):
        form = {"name": name, "password": PASSWORD, "invitation": invitation}
        assert requests.post(f"{HERE}/signup", data=form, timeout=60, allow_redirects=False).status_code == 303, name
    weigh_a_first_visit(browser, album)
    weigh_a_members_first_visit(browser, "troll_77", apps)
    post(app_of(HERE, "troll_77"), HERE, "Buy my pills")
    phone = {key: value for key, value in playwright.devices["Pixel 7"].items() if key != "default_browser_type"}
    paula = come_by_phone(browser.new_context(**phone, color_scheme="dark"), invitation, album)
    talk(paula, anna, album)
    ask_first(paula, anna, album)
    look_after_the_place(anna, album)
    listen(browser.new_context(locale="ja-JP", viewport=SCREENS["desktop"]), invitation, album)
    sign_in(theo, HERE, "theo")
    read_a_lot(theo, apps, album)
    collect(theo, paula, album)


with sync_playwright() as playwright:
    browser = launch(playwright)
    journey(playwright, browser)
    browser.close()
print("all is well")
