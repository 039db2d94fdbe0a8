"""Daily reading at one server: reading.py SECRET ADDRESS"""

import sys
from pathlib import Path

import requests
from playwright.sync_api import expect, sync_playwright

from browsing import PASSWORD, app_of, check_access, invite, launch, open_menu, post, say, set_up

SECRET, HERE = sys.argv[1:3]
SAMPLES = Path(__file__).parents[3] / "Sources/Social/WebResources/Sample"
PHONE, DESKTOP = {"width": 360, "height": 700}, {"width": 1280, "height": 700}


def open_by_click(page, bob):
    written = post(bob, HERE, "Selectable words")
    page.goto(f"{HERE}/latest")
    words, start = page.get_by_text("Selectable words"), {"x": 10, "y": 10}
    words.dblclick(position=start)
    page.wait_for_timeout(600)
    assert page.evaluate("getSelection().toString().trim()") == "Selectable"
    # The first click only ends the selection.
    words.click()
    page.wait_for_timeout(600)
    assert page.url == f"{HERE}/latest"
    words.click()
    page.wait_for_url(written["url"])
    say(page, "Indeed")
    expect(page.get_by_role("link", name="Reply 1")).to_be_visible()


def use_keys(page, bob):
    written = post(bob, HERE, "The gardener did it", spoiler_text="The ending")
    for key in ("Enter", "o"):
        page.goto(f"{HERE}/latest")
        page.keyboard.type("jx")
        expect(page.get_by_text("The gardener did it")).to_be_visible()
        page.keyboard.press(key)
        page.wait_for_url(written["url"])
    page.keyboard.press("/")
    expect(page.get_by_role("searchbox")).to_be_focused()
    page.goto(f"{HERE}/home")
    page.keyboard.type("/selectable\n")
    expect(page).to_have_url(f"{HERE}/search?q=selectable")


def answer_in_place(page, bob, question):
    asked = post(bob, HERE, f"@alice {question}")
    post(bob, HERE, "@alice Something else")
    page.goto(f"{HERE}/notifications/mentions")
    mention = page.locator("article", has_text=question)
    mention.get_by_role("button", name="Like").click()
    expect(mention.get_by_role("button", name="Like 1", pressed=True)).to_be_visible()
    # The form moves from one post to another.
    for article in (page.locator("article").first, mention):
        article.get_by_role("link", name="Reply").click()
        expect(article.locator("..").locator("#message")).to_be_visible()
        page.wait_for_load_state()
    page.locator("#message").fill("Yes, please")
    page.get_by_role("button", name="Post", exact=True).click()
    expect(page.locator(f"#post-{asked['id']} + article")).to_contain_text("Yes, please")
    assert page.url.startswith(f"{HERE}/notifications/mentions"), page.url


def look_at_pictures(page, bob):
    def upload(name):
        file = (f"{name}.jpg", (SAMPLES / f"{name}.jpg").read_bytes(), "image/jpeg")
        return bob.post(f"{HERE}/api/v1/media", files={"file": file}, data={"description": f"The {name}"}).json()["id"]

    page.goto(post(bob, HERE, "Two pictures", media_ids=[upload("cat"), upload("moon")])["url"])
    page.get_by_alt_text("The cat").click()
    page.keyboard.press("ArrowRight")
    expect(page.locator("dialog [aria-live]")).to_have_text("Picture 2 of 2: The moon")


def watch_an_animation(page):
    """A canvas stands in for the video's file."""
    add = """() => {
        const video = Object.assign(document.createElement("video"), { className: "gifv" });
        video.srcObject = document.createElement("canvas").captureStream();
        document.querySelector("h1").after(video);
    }"""
    for motion in ("reduce", "no-preference"):
        page.emulate_media(reduced_motion=motion)
        page.goto(f"{HERE}/latest")
        page.evaluate(add)
        page.wait_for_timeout(300)
        expect(page.locator("video")).to_have_js_property("paused", motion == "reduce")
    page.evaluate("scrollTo(0, document.body.scrollHeight)")
    expect(page.locator("video")).to_have_js_property("paused", True)


def recognize_a_remote_animation(page):
    """Only the poster's response tells a remote GIF from a video."""
    page.context.route(lambda url: url.endswith("/gif?as=still"), lambda route: route.fulfill(headers={"Starling-Loops": "?1"}, body=""))
    page.goto(f"{HERE}/latest")
    page.evaluate("""() => {
        const video = Object.assign(document.createElement("video"), { poster: "/gif?as=still" });
        video.srcObject = document.createElement("canvas").captureStream();
        document.querySelector("h1").after(video);
    }""")
    page.locator("video").scroll_into_view_if_needed()
    expect(page.locator("video")).to_have_js_property("loop", True)
    expect(page.locator("video")).to_have_js_property("paused", False)


def see_icons_in_menus(page):
    """The stylesheet chooses each icon by the item's address. An item that it does not know gets the icon of conversations."""
    page.goto(f"{HERE}/@bob")
    plain = "items => items.filter(item => !getComputedStyle(item).getPropertyValue('--icon')).map(item => item.textContent)"
    assert set(page.locator(".menu li :is(a, button)").evaluate_all(plain)) == {"Open the conversation"}


def reach_everything(page):
    for size in (DESKTOP, PHONE):
        page.set_viewport_size(size)
        page.goto(f"{HERE}/latest")
        open_menu(page, "Selectable words")
        expect(page.get_by_role("link", name="Report @bob")).to_be_in_viewport(ratio=0.9)
        page.goto(f"{HERE}/account")
        if size == PHONE:
            page.get_by_text("All settings").click()
        page.locator(".sections").get_by_text("Filters").click()
        expect(page.get_by_role("heading", level=1)).to_have_text("Filters")
    expect(page.locator(".bar span")).to_have_text(["Home", "Groups", "New post", "Notifications", "Messages"])
    page.emulate_media(color_scheme="dark")
    for path in ("/notifications", "/directory"):
        page.goto(HERE + path)
        check_access(page, path)
    # axe does not check placeholders.
    colour = page.locator("#q").evaluate("(field) => getComputedStyle(field, '::placeholder').color")
    expect(page.locator(".quiet").first).to_have_css("color", colour)


# An app on an iPhone's Home Screen, whose share sheet only notes what it gets.
HOME_SCREEN = """navigator.standalone = true
    navigator.canShare = () => true
    navigator.share = async ({ files: [file] }) => { window.shared = [file.name, file.type, await file.text()] }"""


def open_a_pdf(browser, page):
    content = "%PDF-1.7\nThe minutes\n%%EOF\n"
    page.goto(f"{HERE}/compose")
    page.locator("[name=picture1]").set_input_files({"name": "Minutes.pdf", "mimeType": "application/pdf", "buffer": content.encode()})
    say(page, "Our meeting")
    with page.expect_download():
        page.get_by_role("link", name="Minutes.pdf").click()
    context = browser.new_context(storage_state=page.context.storage_state(), viewport=PHONE, service_workers="block")
    context.add_init_script(HOME_SCREEN)
    app = context.new_page()
    with app.expect_response(lambda reply: "/assets/files.js" in reply.url):
        app.goto(f"{HERE}/latest")
    link, dialog = app.get_by_role("link", name="Minutes.pdf"), app.get_by_role("dialog", name="Minutes.pdf")
    link.click()
    dialog.get_by_role("button", name="Open or save").click()
    assert app.wait_for_function("() => window.shared").json_value() == ["Minutes.pdf", "application/pdf", content]
    check_access(app, "a PDF")
    dialog.get_by_role("button", name="Close").click()
    expect(link).to_be_focused()
    context.set_offline(True)
    link.click()
    expect(dialog).to_contain_text("could not be opened")
    context.close()


with sync_playwright() as playwright:
    browser = launch(playwright)
    alice = browser.new_context(viewport=DESKTOP).new_page()
    set_up(alice, HERE, SECRET, "alice")
    requests.post(f"{HERE}/signup", data={"name": "bob", "password": PASSWORD, "invitation": invite(alice, 1)}, timeout=60)
    app = app_of(HERE, "bob")
    open_by_click(alice, app)
    use_keys(alice, app)
    look_at_pictures(alice, app)
    plain = browser.new_context(storage_state=alice.context.storage_state(), java_script_enabled=False).new_page()
    answer_in_place(plain, app, "Coffee?")
    answer_in_place(alice, app, "Tea?")
    watch_an_animation(alice)
    recognize_a_remote_animation(alice)
    see_icons_in_menus(alice)
    reach_everything(alice)
    open_a_pdf(browser, alice)
    browser.close()
print("all is well")
