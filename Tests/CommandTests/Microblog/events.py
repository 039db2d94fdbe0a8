"""Events in the forms of a browser without JavaScript, in Mastodon.py, and in two independent readers of calendar files.

usage: events.py SETUP_SECRET URL 0
"""

import html
import re
from datetime import UTC, date, datetime, timedelta

import icalendar
import mastodon
import requests
import vobject

from conversation import a, alice, b, base, bob, function, try_all

YEAR = datetime.now(UTC).year + 2
# Europe's clocks change on the last Sundays of March and October.
SPRING, AUTUMN = (day - timedelta(days=day.isoweekday() % 7) for day in (date(YEAR, 3, 31), date(YEAR, 10, 31)))
FORM = {"title": "Regatta", "start": f"{YEAR}-07-01T19:00", "zone": "Europe/Berlin", "place": "Boathouse", "audience": "members-public"}


def send(path, **fields):
    return alice.send(alice.form(path, path), **FORM | fields)


def post(**fields):
    reply = send("/events/new", **fields)
    alice.require(reply, 303)
    return reply.headers["Location"].rpartition("/")[2]


def entry(event):
    file = bob.require(bob.get(f"/events/{event}/calendar.ics"), 200).body
    assert all(len(line) <= 75 and "\n" not in line.decode() for line in file.split(b"\r\n"))
    (found,) = icalendar.Calendar.from_ical(file).walk("VEVENT")
    assert not found.errors
    return found


def utc(day, time):
    return datetime.fromisoformat(f"{day}T{time}Z")


@function
def calendar_file():
    title, place, more = "Row; eat, sleep \\ " + "漕ぐ🚣" * 20, "Pier 3, Köln; left", "One\nEND:VEVENT\nTwo"
    event = post(title=title, place=place, description=more, start=f"{SPRING}T01:30", end=f"{SPRING}T03:30")
    read = entry(event)
    assert (read.start, read.end) == (utc(SPRING, "00:30"), utc(SPRING, "01:30"))
    assert (read["SUMMARY"], read["LOCATION"], read["DESCRIPTION"]) == (title, place, f"{title}\n\n{more}")
    assert requests.get(f"{base}/events/{event}/calendar.ics", timeout=30).status_code == 404


@function
def repeated_hour():
    assert 'id="startOffset-error"' in send("/events/new", start=f"{AUTUMN}T02:30").text
    for offset, time in [("UTC+2", "00:30"), ("UTC+1", "01:30")]:
        assert entry(post(start=f"{AUTUMN}T02:30", startOffset=offset)).start == utc(AUTUMN, time)


@function
def bad_input():
    starts = [f"{SPRING}T02:30", "2020-01-01T10:00", f"{YEAR}-02-30T10:00", "9999-12-31T23:59", "soon"]
    others = {"title": " ", "end": FORM["start"], "zone": "", "place": "x" * 201, "audience": "group-unknown"}
    for field, value in [*(("start", start) for start in starts), *others.items()]:
        reply = send("/events/new", description="Bring oars", **{field: value})
        assert reply.status == 422 and f'id="{field}-error"' in reply.text and "Bring oars" in reply.text, (field, value)


@function
def moving_and_cancelling():
    event = post()
    assert bob.send(bob.form(f"/events/{event}", f"/posts/{event}/vote"), choice="0").status == 303
    first = entry(event)
    assert send(f"/events/{event}/edit", start=f"{YEAR}-12-01T19:00").status == 303
    moved = entry(event)
    assert (first.start.hour, moved.start.hour) == (17, 18) and moved["UID"] == first["UID"] and moved["SEQUENCE"] > first["SEQUENCE"]
    assert "Moved: Regatta" in b.notifications(types=["mention"])[0]["status"]["content"]
    alice.fill_in(f"/events/{event}/edit", f"/events/{event}/cancel")
    assert entry(event)["STATUS"] == "CANCELLED" and b.poll(event)["expired"]
    assert "cancelled an event" in bob.get("/notifications").text


def subscribed(address: str) -> dict[str, tuple[object, ...]]:
    """The events at a secret address, by their ids. Both libraries must read the same."""
    reply = requests.get(address, timeout=30)
    assert reply.status_code == 200
    assert not any(line.replace(b"\\\\", b"").endswith(b"\\") for line in reply.content.split(b"\r\n")), "folded within an escape"
    one = {
        str(e["UID"]): (e["SEQUENCE"], e["STATUS"], e.start, e.end, e["DESCRIPTION"])
        for e in icalendar.Calendar.from_ical(reply.content).walk("VEVENT")
    }
    other = {
        e.uid.value: (int(e.sequence.value), e.status.value, e.dtstart.value, e.dtend.value, e.description.value)
        for e in vobject.readOne(reply.text, validate=True).contents.get("vevent", [])
    }
    assert one == other
    return {uid.split("-", 2)[2]: facts for uid, facts in one.items()}


@function
def agenda() -> None:
    bob.fill_in("/events/calendar", "/events/calendar")
    address = base + html.unescape(re.findall(r'/events/calendar\.ics\?[^"]+', bob.get("/events/calendar").text)[0])
    day, words = f"{YEAR}-01-10", "," * 50 + "x" + ";" * 50 + "漕ぐ"
    event = post(title="Rowing", start=f"{day}T19:00", description=words, weekly="yes")
    assert all(f'/{event}"' in bob.get(page).text for page in ("/events", "/events?group=!everybody"))
    assert 'class="next-event"' not in bob.get("/home").text, "Home shows the event twice"
    for number in range(5):
        b.status_post(f"Later {number}")
    assert re.search(rf'class="next-event">\s*<a href="/posts/{event}"', bob.get("/home").text)
    assert ">bob<" in bob.get(f"/events/{event}").text.partition("No answer yet (")[2]
    versions = [subscribed(address)[event]]
    for action, fields in (("edit", {"start": f"{day}T20:00"}), ("cancel", {})):
        alice.fill_in(f"/events/{event}/edit", f"/events/{event}/{action}", **fields)
        versions.append(subscribed(address)[event])
    expected = [("CONFIRMED", "18:00", "21:00"), ("CONFIRMED", "19:00", "22:00"), ("CANCELLED", "19:00", "22:00")]
    assert [v[1:] for v in versions] == [(status, utc(day, start), utc(day, end), f"Rowing\n\n{words}") for status, start, end in expected]
    assert [v[0] for v in versions] == sorted({v[0] for v in versions})
    assert requests.get(address + "x", timeout=30).status_code == 404
    bob.fill_in("/events/calendar", "/events/calendar/revoke")
    assert requests.get(address, timeout=30).status_code == 404


@function
def later_dates() -> None:
    event = post(title="Sculling", weekly="yes")
    path, day, reason = f"/events/{event}/dates", f"{YEAR}-07-08", "<b>Regatta</b> & rest"
    assert bob.get("/events").text.count("Sculling") == 12 and bob.get(path).status == 403
    stale = alice.form(path, path)
    for fields, words in (({"off": f"{YEAR}-07-09"}, "next 12 dates"), ({"off": "soon"}, "next 12 dates"), ({"reason": "x" * 201}, "200")):
        refused = alice.send(alice.form(path, path), **{"off": day, "reason": reason} | fields)
        assert refused.status == 422 and words in refused.text and html.escape(fields.get("reason", reason)) in refused.text
    alice.fill_in(path, path, off=day, reason=reason)
    # A form from before that change keeps it.
    alice.submit(stale, off="next", reason="Flood")
    agenda = bob.get("/events").text
    assert agenda.count(html.escape(reason)) == 1 and "Flood" in agenda and "Flood" in b.status(event)["content"]
    a.status_delete(event)


@function
def reminding() -> None:
    page = f"/events/{post()}"
    assert "Remind them" not in bob.get(page).text
    alice.submit(alice.form(page, f"/posts/{page.rpartition('/')[2]}/vote"), choice="0")
    form = alice.form(page, f"{page}/remind")
    assert re.findall(r"<h2>([\w ]+) \(", alice.page.html) == ["No answer yet", "Coming"]
    assert alice.send(form).status == 303 and "Remind them" not in alice.get(page).text
    assert alice.send(form).status == 422


@function
def weekly_in_apps() -> None:
    event = post(weekly="yes")
    source = a.status_source(event)["text"]
    assert "weekly" not in a.status_update(event, source)["content"]
    poll = a.make_poll([option["title"] for option in a.poll(event)["options"]], expires_in=86_400)
    # The notices about other series at the same time must stay.
    others = alice.get("/notifications").text.count("no longer repeats")
    a.status_delete(event)
    assert alice.get("/notifications").text.count("no longer repeats") > others
    form = f"/events/{a.status_post(source, poll=poll)['id']}/edit"
    assert alice.form(form, form).fields["weekly"] == "yes"
    assert alice.get("/notifications").text.count("no longer repeats") == others


@function
def apps():
    event = post()
    shown = b.status(event)
    assert all(text in shown["content"] for text in ["19:00", "Boathouse", "Answers show names."])
    for choice in (0, 1):
        b.poll_vote(event, [choice])
    poll = a.make_poll([option["title"] for option in shown["poll"]["options"]], expires_in=86_400)
    for sent in (poll, None):
        edited = a.status_update(event, a.status_source(event)["text"].replace("Regatta", "Regatta!"), poll=sent)["poll"]
        assert edited["expires_at"] == shown["poll"]["expires_at"] and [option["votes_count"] for option in edited["options"]] == [0, 1, 0]
    try:
        a.status_update(event, "Tea?", poll=a.make_poll(["Yes", "No"], expires_in=600))
    except mastodon.MastodonAPIError as error:
        refusal = str(error)
    else:
        refusal = ""
    assert "cannot change" in refusal
    copy = a.status_post(a.status_delete(event)["text"], poll=poll)
    assert copy["poll"]["expires_at"] == shown["poll"]["expires_at"] and "Boathouse" in copy["content"]
    told = bob.get("/notifications").text
    assert "No longer cancelled: Regatta!!" in told and "Cancelled: Regatta!!" not in told
    assert "Answers show names." not in a.status_post("In secret?", poll=poll)["content"]


try_all()
