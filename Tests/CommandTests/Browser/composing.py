"""An author at a phone uses each part of the post form: composing.py SECRET ADDRESS OTHER-ADDRESS"""

import base64
import json
import subprocess
import sys
from pathlib import Path

from playwright.sync_api import expect, sync_playwright

from browsing import PATIENCE, bitmap, check_access, launch, open_menu, say, set_up

SECRET, HERE, THERE = sys.argv[1:4]
PHONE = {"viewport": {"width": 360, "height": 560}, "timezone_id": "Europe/Berlin"}
# Pastes or drops a file, which has these bytes or so many zeros.
GIVE = """(box, [kind, type, bytes]) => {
    const data = new DataTransfer()
    data.items.add(new File([new Uint8Array(bytes)], "given", { type }))
    box.dispatchEvent(new (kind === "paste" ? ClipboardEvent : DragEvent)(kind, { clipboardData: data, dataTransfer: data, bubbles: true }))
}"""


def press(page, name):
    page.get_by_role("button", name=name, exact=True).click()


def attach(page, files):
    with page.expect_file_chooser() as chooser:
        press(page, "Attach a file")
    chooser.value.set_files(files)


def photo(seed):
    return {"name": f"{seed}.bmp", "mimeType": "image/bmp", "buffer": bitmap(64, 64, seed)}


def type_text(page):
    page.goto(f"{HERE}/compose")
    box = page.locator("#message")
    box.fill("x" * 512)
    expect(page.get_by_role("status").get_by_text("12 characters too many")).to_be_attached()
    box.fill("At 12:30 :hedgeh")
    expect(page.get_by_role("option", name="hedgehog")).to_have_css("display", "flex")
    box.press("Enter")
    for kind, size, words in (("video/mp4", 100 << 20, "The limit is 99 MB"), ("application/zip", 9, "cannot be posted")):
        box.evaluate(GIVE, ["drop", kind, size])
        expect(page.locator(".sending")).to_contain_text(words)
    expect(box).to_have_value("At 12:30 🦔 ")


def post_photos(page):
    attach(page, [photo(3), photo(5)])
    for kind in ("paste", "drop"):
        page.locator("#message").evaluate(GIVE, [kind, "image/bmp", list(bitmap(8, 8))])
    expect(page.get_by_role("button", name="Remove")).to_have_count(4)
    page.evaluate("scrollTo(0, 0)")
    button = page.get_by_role("button", name="Post", exact=True).bounding_box()
    assert button["y"] + button["height"] <= page.locator("#news").bounding_box()["y"], button
    page.locator("#description1").fill("First")
    say(page, "Four photos")
    expect(page.locator("#description2")).to_be_focused()
    # To axe, a control that has scrolled halfway under one of the bars is too small. So it gets a screen on which nothing scrolls.
    screen = page.viewport_size
    page.set_viewport_size(screen | {"height": 3_000})
    check_access(page, "reminder")
    page.set_viewport_size(screen)
    press(page, "Continue without")
    expect(page.locator("article .picture")).to_have_count(4)

    open_menu(page, "Four photos")
    page.get_by_role("link", name="Edit", exact=True).click()
    for number in (1, 2, 3):
        press(page, f"Remove attachment {number}")
    page.locator("[name^=about]").fill("Kept")
    attach(page, [photo(9)])
    page.locator("#description1").fill("Added")
    check_access(page, "edit")
    press(page, "Save")
    expect(page.locator("article .picture")).to_have_count(2)
    assert [one.get_attribute("alt") for one in page.locator("article .picture img").all()] == ["Kept", "Added"]


def post_album(page):
    """Too many files are one message, and a list shows six of the pictures."""
    page.goto(f"{HERE}/compose")
    page.locator("#visibility").select_option("members-public")
    page.locator("#message").fill("The concert")
    held = []
    page.route("**/compose/attachments", lambda route: held.append(route))
    attach(page, [photo(seed) for seed in range(1, 24)])
    expect(page.locator(".sending")).to_have_text("A post has at most 20 attachments. Files left out: 3.")
    expect(page.locator(".upload")).to_have_text("Uploading 1 of 20…")
    expect(page.locator("progress")).to_have_count(1)
    page.locator("#description20").fill("The last one")
    assert len(held) == 1, held
    held[0].continue_()
    page.unroute("**/compose/attachments")
    press(page, "Post")
    press(page, "Continue without")
    post = page.locator("article", has_text="The concert")
    expect(post.locator(".picture")).to_have_count(20)
    expect(post.locator(".picture:visible")).to_have_count(6)
    post.locator(".when").click()
    expect(post.locator(".picture:visible")).to_have_count(20)
    expect(post.locator(".picture img").last).to_have_attribute("alt", "The last one")


def post_thread(page):
    """Its draft waits on the page of its topic."""
    page.goto(f"{HERE}/tags/tea")
    page.locator("#message").fill("Part 1")
    expect(page.locator("#topic")).to_have_value("tea")
    expect(page.locator("#topic")).to_be_hidden()
    page.get_by_role("checkbox", name="Options").press("Enter")
    page.get_by_label("Write a thread").press("Enter")
    page.keyboard.type("Part 2")
    page.keyboard.press("Tab")
    button = page.get_by_role("button", name="Add a file to post 2")
    expect(button).to_be_focused()
    with page.expect_file_chooser() as chooser:
        button.click()
    chooser.value.set_files([photo(1), photo(2)])
    for number in (1, 2):
        page.locator(f"[name=description{number}-2]").fill(f"Cup {number}")
    page.get_by_role("checkbox", name="Options").press("Enter")
    expect(page.locator("[name=part2]")).to_be_visible()
    check_access(page, "a thread with pictures", within="#compose")
    page.locator("[name=part3]").focus()
    page.keyboard.type("Part 3")
    page.reload()
    expect(page.locator(".files .attached:visible")).to_have_count(2)
    press(page, "Post all")
    expect(page.locator("article", has_text="Part 3")).to_have_count(1)
    expect(page.locator("article", has_text="Part 2").get_by_alt_text("Cup")).to_have_count(2)
    expect(page.locator("[name=part2]")).to_have_value("")


def write_at(page, path):
    """Opens a form, and waits until the script has restored its draft."""
    page.goto(f"{HERE}{path}")
    page.locator("#message").focus()
    expect(page.locator(".limit")).to_contain_text("characters left")
    return page.locator("#message")


def see_readers(page):
    """A draft stays at its destination, and the form names the real readers."""
    line = page.locator(".readers p:visible")
    write_at(page, "/tags/regatta").fill("Who has")
    rights = {"topic": "committee", "reading": "some", "readers": "alice", "posting": "some", "posters": "alice"}
    token = page.locator("#compose [name=token]").input_value()
    assert page.request.post(f"{HERE}/admin/topics", form=rights | {"token": token}).ok
    expect(write_at(page, "/tags/committee")).to_have_value("")
    expect(line).to_have_text("Only the members of “committee” can read this.")
    write_at(page, "/messages/new?to=alice").fill("A note")
    expect(write_at(page, "/messages/new?to=bob")).to_have_value("")

    box = write_at(page, "/tags/regatta")
    expect(box).to_have_value("Who has")
    box.fill("Ask the #committee first")
    expect(page.locator("#visibility :checked")).to_have_text("Group: committee")
    box.fill("Unpaid fees")
    expect(line).to_have_text("Anyone on the Internet can read this.")
    # The line is out of date if its request fails. Then the server refuses once.
    page.route("**/readers", lambda route: route.abort())
    say(page, "The #committee has unpaid fees")
    expect(page.locator(".problems")).to_be_focused()
    expect(line).to_contain_text("“committee”")
    page.unroute("**/readers")
    press(page, "Post")
    expect(box).to_have_value("")
    page.goto(f"{HERE}/tags/committee")
    expect(page.locator("article .audience")).to_have_text("Group: committee")


def schedule(page):
    """The offset is that of the chosen day."""
    for month, hour in (("01", "07"), ("07", "06")):
        page.goto(f"{HERE}/compose")
        page.locator("#message").fill("Later")
        page.get_by_role("checkbox", name="Options").click()
        page.get_by_label("Schedule for later").click()
        page.get_by_label("Publish at").fill(f"2099-{month}-15T08:00")
        press(page, "Schedule")
        expect(page.locator(f"time[datetime='2099-{month}-15T{hour}:00:00Z']")).to_contain_text("8:00")


def add_form_later(page):
    page.goto(f"{HERE}/about")
    page.evaluate(
        """async () => {
            const other = new DOMParser().parseFromString(await (await fetch("/compose")).text(), "text/html")
            document.querySelector("main").append(other.getElementById("compose"))
        }"""
    )
    page.locator("#message").fill("Hello")
    expect(page.locator(".limit")).to_contain_text("495 characters left")


def post_video(browser, page):
    """A video that needs a conversion plays at another server, whether it is posted with the script or without."""
    video = Path("clip.mov")
    source = ["-f", "lavfi", "-i", "testsrc=duration=1:size=160x120:rate=10", "-f", "lavfi", "-i", "sine=duration=1"]
    subprocess.run(["ffmpeg", "-v", "error", "-y", *source, "-c:v", "mpeg4", video], check=True)
    page.goto(f"{HERE}/compose")
    attach(page, video)
    page.locator("#description1").fill("Coloured bars")
    say(page, "With the script")
    expect(page.locator("article video")).to_have_count(1)

    plain = browser.new_context(**PHONE, java_script_enabled=False, storage_state=page.context.storage_state()).new_page()
    plain.goto(f"{HERE}/compose")
    for option, words in (("direct", "Only people whom you mention"), ("public", "Anyone on the Internet")):
        plain.locator("#visibility").select_option(option)
        expect(plain.locator(".readers p:visible")).to_contain_text(words)
    plain.get_by_label("Attach a file").click()
    plain.locator("#picture1").set_input_files(video)
    say(plain, "Without the script")
    expect(plain.locator(".message", has_text="Without the script")).to_be_visible()

    reader = browser.new_page()
    for _ in range(PATIENCE // 500):
        reader.goto(f"{THERE}/")
        if reader.locator("video").count() == 2:
            break
        reader.wait_for_timeout(500)
    for number in range(2):
        player = reader.locator("video").nth(number)
        player.evaluate("video => { video.muted = true; return video.play() }")
        expect(player).to_have_js_property("ended", True)
        expect(player).to_have_js_property("videoWidth", 160)


def get_notified(page):
    """The browser has no push service here. So the subscription is made up, and the message is handed to the service worker."""
    # The generator of P-256 is a valid public key.
    point = "046b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296"
    point += "4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5"
    keys = {"p256dh": base64.urlsafe_b64encode(bytes.fromhex(point)).decode(), "auth": "A" * 22}
    page.context.grant_permissions(["notifications"])
    page.add_init_script(
        f"""const made = {json.dumps({"endpoint": "https://push.invalid/", "keys": keys})}
        const subscription = {{ ...made, toJSON: () => made, unsubscribe() {{}} }}
        PushManager.prototype.subscribe = PushManager.prototype.getSubscription = async () => subscription"""
    )
    page.goto(f"{HERE}/account/devices")
    press(page, "Turn on")
    press(page, "Turn off")
    expect(page.get_by_text("no longer gets notifications")).to_be_visible()
    opened = page.context.service_workers[0].evaluate(
        """async (data) => {
            const fire = (event) => new Promise((done) => dispatchEvent(Object.assign(event, { waitUntil: done })))
            let notification, address
            registration.showNotification = async (title, options) => { notification = { title, ...options, close() {} } }
            clients.openWindow = (url) => { address = url }
            await fire(new PushEvent("push", { data }))
            await fire(Object.assign(new Event("notificationclick"), { notification }))
            return [notification.title, notification.body, address]
        }""",
        json.dumps({"title": "bob mentions you", "body": "Tea?", "path": "/posts/7", "notification_id": 1}),
    )
    assert opened == ["bob mentions you", "Tea?", f"{HERE}/posts/7"], opened


with sync_playwright() as playwright:
    browser = launch(playwright, is_whole=True)
    author, errors = browser.new_context(**PHONE).new_page(), []
    author.on("pageerror", lambda error: errors.append(error))
    set_up(author, HERE, SECRET, "alice")
    for step in (type_text, post_photos, post_thread, see_readers, schedule, add_form_later, get_notified):
        step(author)
    post_video(browser, author)
    post_album(author)
    assert not errors, errors
    browser.close()
print("all is well")
