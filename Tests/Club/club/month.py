"""The club's members, and the stories of its month. A story yields at the end of each of its days."""

from collections.abc import Iterator
from itertools import chain, repeat
from random import Random
from statistics import median

from servers import wait_until
from servers.mail_server import Block

from .apps import APPS, PHONES
from .driver import WITHOUT_MAIL, Driver
from .mischief import careless, unfriendly
from .model import ADMIN, ALL_MEMBERS, BOARD, CARELESS, CHOIR, DAY, HOUR, MARGIN, OWNER, OWNERS, UNFRIENDLY, Event, Kind, Member
from .provider import BLOCK

Story = Iterator[None]
DAYS, LONGEST_STORY, MORNING = 28, 6, 8 * HOUR
BUSY = Block("MAIL", "451 try again later")


def draw_members(random: Random) -> list[Member]:
    def connected(name: str, choice: str = "all", muted: tuple[str, ...] = (), mutes_replies: bool = False) -> Member:
        member = Member(name, app=random.choice(PHONES), gets_mail=True, muted=muted, mutes_replies=mutes_replies)
        member.groups[CHOIR] = choice
        return member

    members = [
        Member("pages", uses_pages=True),
        *(Member(name, app=app) for name, app in APPS.items()),
        Member("mail_only", gets_mail=True),
        Member("german", gets_mail=True, language="de", answers=False),
        Member("reader", gets_mail=True, answers=False),
        Member("dead_address", gets_mail=True, answers=False),
        Member("silent", app=random.choice(PHONES), gets_mail=True, answers=False),
        Member("outsider", uses_pages=True, groups={ALL_MEMBERS: "owners"}),
        connected("mutes_group", "none"),
        connected("mutes_chatter", "owners"),
        connected("mutes_otto", muted=(OWNER,)),
        connected("mutes_replies", mutes_replies=True),
        connected("removed"),
        connected("unsubscribed"),
        Member(CARELESS, answers=False),
        Member(UNFRIENDLY, answers=False),
    ]
    for member in random.sample(members, len(members) // 2):
        member.groups[BOARD] = "all"
    return members


def rehearsal(club: Driver, days: int, group: str = CHOIR) -> Event:
    event = club.invite(ADMIN if group == ALL_MEMBERS else club.random.choice(OWNERS), group, days)
    club.collect_answers(event)
    return event


def talk(club: Driver) -> Story:
    club.post(OWNER, CHOIR)
    club.post(club.random.choice(sorted(APPS)), CHOIR)
    yield
    club.post(ADMIN, ALL_MEMBERS)


def chat(club: Driver) -> Story:
    """After a quiet hour, only the owner's first line goes at once. One member reads the rest on the site."""
    club.pass_time(club.clock.now() + 2 * (HOUR + 2 * MARGIN))
    club.post(OWNER, CHOIR)
    club.settle()
    authors = (OWNER, ADMIN, club.random.choice(sorted(APPS)))
    club.read("reader", [*(club.post(author, CHOIR) for author in authors), club.post(CARELESS, "reader")])
    club.post(CARELESS, "mail_only")
    yield
    club.post(CARELESS, "reader")
    club.post(club.random.choice(sorted(APPS)), CHOIR)


def cancelled_after_the_reminder(club: Driver) -> Story:
    event = rehearsal(club, 2)
    yield from repeat(None, 2)
    club.set_cancelled(event)
    club.lose_server(is_leader=True)


def postponed(club: Driver) -> Story:
    event = rehearsal(club, 3)
    yield
    club.move(event, DAY)
    club.lose_server(is_leader=club.random.random() < 0.5)
    club.collect_answers(event, Kind.MOVED)


def undecided(club: Driver) -> Story:
    event = rehearsal(club, 5, club.random.choice([CHOIR, ALL_MEMBERS]))
    yield
    club.move(event, HOUR)
    yield
    club.set_cancelled(event)
    yield
    club.set_cancelled(event, False)
    club.check_answers(event)


def deleted(club: Driver) -> Story:
    event = rehearsal(club, 3, club.random.choice([CHOIR, ALL_MEMBERS]))
    yield
    club.chase(event)
    club.settle()
    club.delete(event)


def dissolved(club: Driver) -> Story:
    club.post(club.random.choice(OWNERS), BOARD)
    rehearsal(club, 3, BOARD)
    event = rehearsal(club, 4, BOARD)
    yield
    club.set_cancelled(event)
    club.settle()
    club.dissolve(BOARD)


def limited_mail(club: Driver) -> Story:
    """The provider limits logins, then limits mails, and then blocks the site."""
    club.limit_mail(logins=0)
    event = club.invite(club.random.choice(OWNERS), CHOIR, 5)
    club.outlast_refusals()
    club.collect_answers(event)
    yield
    club.limit_mail(mails=4)
    club.move(event, HOUR)
    club.outlast_refusals()
    yield
    club.limit_mail(block=BLOCK)
    first = len(club.inboxes.mails)
    for _ in range(3):
        club.post(ADMIN, CHOIR)
    club.invite(ADMIN, CHOIR, 3)
    club.set_cancelled(event)
    club.outlast_refusals()
    # Several mails are under way at once, so single ones may overtake others.
    order = list(club.inboxes.mails)[first:]
    places = [place for place, hearing in enumerate(order) if hearing.kind == Kind.CANCELLED]
    if places and median(places) > len(order) / 2:
        club.fault(f"WRONG: the cancellations had the places {places} among {len(order)} mails")


def dead_address(club: Driver) -> Story:
    """The provider refuses an address once. Its member is told, and gets no mail for the rest of the month."""
    member = club.model.members["dead_address"]
    club.note(f"the provider no longer knows {member.name}")
    club.site.mail.unknown_addresses, member.gets_mail = {f"{member.name}@example.org"}, False
    club.invite(ADMIN, CHOIR, 2)
    club.settle()
    person = club.site.people[member.name]
    wait_until(lambda: "The mail server refuses your address" in person.open("/home").text, f"{member.name} is told", club.patience)
    club.site.mail.unknown_addresses = set()
    yield


def departures(club: Driver) -> Story:
    club.share_minutes(OWNER, CHOIR)
    event = rehearsal(club, 2)
    yield
    club.limit_mail(block=BUSY)
    posts = [club.invite(ADMIN, CHOIR, 3), club.post(ADMIN, CHOIR), club.post(club.random.choice(sorted(APPS)), CHOIR)]
    club.settle(WITHOUT_MAIL)
    club.await_refusal()
    club.remove("removed", CHOIR)
    club.check_files()
    club.unsubscribe("unsubscribed")
    for name in ("removed", "unsubscribed"):
        club.model.withdraw(name, posts)
    # This also ends the attempts that began while both still had a right to their mails.
    club.note("all servers are killed, and return an hour later with the mail server")
    club.site.cluster.kill()
    club.clock.move(HOUR)
    club.limit_mail()
    club.site.revive()
    club.settle(hurry=30)
    club.model.postpone_bundles(club.clock.now())
    yield
    club.set_cancelled(event)


def weekly(club: Driver) -> Story:
    """It lasts most of the month, so it begins on the first day."""
    author, other = club.random.sample(OWNERS, 2)
    dates = club.inboxes.series[club.invite(author, CHOIR, 2, is_weekly=True).word]
    club.collect_answers(dates[0])
    yield from repeat(None, 7)
    club.collect_answers(dates[1])
    club.set_cancelled(dates[1])
    yield from repeat(None, 7)
    club.collect_answers(dates[2])
    club.cancel_later_date(dates[2])
    club.settle()
    club.end_series(other, dates[2])


OF_OWNERS = (talk, talk, chat, cancelled_after_the_reminder, postponed, undecided, deleted, dissolved, limited_mail, departures)
STORIES = (*OF_OWNERS, dead_address, careless, unfriendly)


def play(club: Driver) -> None:
    """The stories begin on random days, so they overlap."""
    for group in (CHOIR, BOARD):
        club.found(group)
    for member in club.members:
        for other in member.muted:
            club.site.mute(member.name, other)
    stories = [weekly(club), *(chain(repeat(None, club.random.randrange(DAYS - LONGEST_STORY)), story(club)) for story in STORIES)]
    today = club.clock.now() // DAY + 1
    club.pass_time(today * DAY + 13 * HOUR)
    club.await_welcome()
    for day in range(today + 1, today + 1 + DAYS):
        club.pass_time(day * DAY + MORNING)
        club.limit_mail()
        club.site.use(club.site.cluster.servers[club.random.choice(club.site.cluster.names)])
        for story in stories:
            steps = len(club.log)
            next(story, None)
            if len(club.log) > steps:
                club.settle()
    # Unwanted mails and pushes have time to arrive before this post does.
    club.post(ADMIN, CHOIR)
    club.settle()
    if club.model.next_bundle():
        club.fault("STOPPED: the month has ended before an hourly or daily mail was due")
    for server in club.site.living:
        club.site.use(server)
        club.check_series()
        club.check_files()
