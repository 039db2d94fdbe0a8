"""Does each step both on the site and in the model, and compares the two."""

from collections import defaultdict
from collections.abc import Collection
from itertools import count
from random import Random

from servers import Failed, wait_until
from servers.clock import Clock
from servers.mail_server import Block

from .inboxes import Inboxes, names_day, stop_link
from .model import ADMIN, CHOIR, DAY, HOUR, OWNER, WEEK, Answer, Channel, Event, Hearing, Kind, Member, Message, Model, Post
from .site import Site, form_time, links, reader

BUTTONS = {Answer.COMING: "Coming", Answer.MAYBE: "Maybe", Answer.NOT_COMING: "Not coming"}
EVENING = 19 * HOUR
WITHOUT_MAIL = set(Channel) - {Channel.MAIL}
# A seed that has failed need not be safe from false alarms any more.
PATIENCE_AFTER_LOSS = 20
# The provider's limits for a day. One login for each mail would exceed them.
LOGINS, MAILS = 40, 500


class Driver:
    def __init__(self, site: Site, clock: Clock, model: Model, random: Random, patience: float) -> None:
        self.site, self.clock, self.model, self.random, self.patience = site, clock, model, random, patience
        self.members = list(model.members.values())
        site.admit([Member(OWNER), *self.members])
        self.inboxes = Inboxes(site, model)
        self.words = (f"zq{number}qz" for number in count(1))
        self.events: list[Event] = []
        self.files: list[tuple[Post, str, bytes]] = []  # with the address and the content
        self.reported: set[Hearing] = set()
        self.log: list[str] = []
        self.faults = 0

    # Judging

    def note(self, step: str) -> None:
        self.log.append(f"{form_time(self.clock.now())} {step}")

    def fault(self, text: str) -> None:
        self.faults += 1
        self.log.append(f"    {text}")

    def report(self, fault: str, hearings: set[Hearing]) -> None:
        names = defaultdict(list)
        for word, kind, name, channel in sorted(hearings - self.reported):
            names[f"{kind} {word} by {channel}"].append(name)
        for news, members in names.items():
            self.fault(f"{fault}: {news}: {', '.join(members)}")
        self.reported |= hearings

    def settle(self, channels: Collection[Channel] = tuple(Channel), hurry: int = 0) -> None:
        """Waits until everybody has heard what they must. The clock gains `hurry` seconds at each look."""

        def missing() -> set[Hearing]:
            return {one for one in self.model.required - self.inboxes.heard - self.reported if one.channel in channels}

        def is_complete() -> bool:
            if hurry:
                self.clock.move(hurry)
            self.inboxes.receive()
            for name in {one.name for one in missing() if one.channel in (Channel.PAGE, Channel.APP)}:
                self.inboxes.look(self.model.members[name])
            return not missing()

        self.site.catch_up()
        for member in self.members:
            self.inboxes.look(member)
        try:
            wait_until(is_complete, "everybody has heard", self.patience, pause=0.2)
        except Failed:
            if not is_complete():
                self.patience = min(self.patience, PATIENCE_AFTER_LOSS)
        self.report("LOST", missing())
        self.report("UNWANTED", self.inboxes.heard - self.model.allowed)
        while self.inboxes.faults:
            self.fault(self.inboxes.faults.pop(0))

    def check_answers(self, event: Event) -> None:
        given = [answer for name, answer in event.answers.items() if event.group in self.model.members[name].groups]
        if (counts := self.site.counts(event)) != (expected := [given.count(answer) for answer in Answer]):
            self.fault(f"WRONG: {event.word} has the answers {counts} instead of {expected}")

    def check_series(self) -> None:
        for word, dates in self.inboxes.series.items():
            texts = [status["content"] for status in self.site.dates(dates[0])]
            if len(texts) != len(dates) or not all(map(names_day, texts, dates)):
                self.fault(f"WRONG: the series {word} has {texts} instead of {[form_time(date.start) for date in dates]}")

    def check_files(self) -> None:
        for post, address, pdf in self.files:
            self.note(f"everybody opens the file of {post.word} at server {self.site.server.name}")
            for member in self.members:
                response = self.site.people[member.name].request("GET", address)
                if (response.status, response.body == pdf) != ((200, True) if post.group in member.groups else (404, False)):
                    self.fault(f"WRONG: {member.name} gets status {response.status} and {len(response.body)} of {len(pdf)} bytes")
            if self.site.visitor().request("GET", address).status != 303:
                self.fault("WRONG: a visitor is not asked to sign in")

    # Time

    def pass_time(self, until: int) -> None:
        """Stops at each hourly or daily mail. Also stops at each reminder, because servers do not push one that is long overdue."""
        reminders = {event.reminder for event in self.events if self.clock.now() < event.reminder}
        self.site.await_empty_queue(self.patience)
        while (time := min([*reminders, self.model.next_bundle() or until])) < until:
            self.clock.move(max(0, time + 1 - self.clock.now()))
            now = self.clock.now()
            self.await_next_dates(now)
            for event in self.events:
                if event.is_on and event.reminder in reminders and event.reminder <= now:
                    self.note(f"it is a day before {event.word}")
                    self.model.tell(Kind.REMINDER, event)
            if time not in reminders:
                self.note("hourly or daily mails are due")
            reminders = {time for time in reminders if time > now}
            self.model.send_bundles(now)
            self.settle()
            self.site.await_empty_queue(self.patience)
        self.clock.move(max(0, until - self.clock.now()))
        self.await_next_dates(until)

    def await_next_dates(self, now: int) -> None:
        for event in [event for event in self.events if event.is_weekly and event.end < now]:
            self.await_next_date(event)

    def await_next_date(self, former: Event) -> None:
        """The leader dies in one week when the date is due, and in the next when it has appeared."""
        event, dates = former.next_date(), self.inboxes.series[former.title_word]
        self.note(f"{event.word} at {form_time(event.start)} is due")
        dates.append(event)
        self.events.append(event)
        self.model.tell(Kind.POST, event)

        def posted() -> str:
            return str(wait_until(lambda: self.site.dates(event)[len(dates) - 1 :], "the next date appears", self.patience, 0.5)[0]["id"])

        if len(dates) % 2:
            posted()
        self.lose_server(is_leader=True)
        self.site.ids[event.word] = posted()
        self.check_series()

    # Owners

    def found(self, group: str) -> None:
        members = [member for member in self.members if group in member.groups]
        self.site.found(group, [OWNER, *(member.name for member in members)])
        self.site.admin.api("POST", f"{self.site.path(group)}/owners", name=OWNER)
        for member in members:
            if member.groups[group] != "all":
                self.site.people[member.name].api("POST", f"{self.site.path(group)}/notify", notify=member.groups[group])

    def await_welcome(self) -> None:
        """The first daily mail says that members were added to a group. The model knows no such news, so it must be out of the way."""
        names = {member.name for member in self.members if member.gets_mail}

        def readers() -> set[str]:
            return {reader(mail) for mail in self.site.mail.accepted[self.inboxes.first_mail :] if CHOIR in mail.text}

        wait_until(lambda: readers() == names, "a mail tells the members of their group", self.patience)

    def dissolve(self, group: str) -> None:
        self.note(f"{ADMIN} deletes {group}")
        self.site.admin.api("DELETE", self.site.path(group))
        for event in self.events:
            # A cancellation goes with its group, perhaps unread. So a cancelled event needs the notice, too.
            if event.group == group and self.clock.now() < event.start:
                self.model.tell(Kind.GONE, event)
                self.inboxes.vanished[form_time(event.start).replace("T", " ")] = event.word
                event.is_on = False

    def remove(self, name: str, group: str) -> None:
        self.note(f"{ADMIN} removes {name} from {group}")
        self.site.admin.api("DELETE", f"{self.site.path(group)}/members?name={name}")
        del self.model.members[name].groups[group]

    def post(self, author: str, to: str) -> Post:
        """To a group, or privately to a member."""
        post = (Message if to in self.model.members else Post)(next(self.words), author, to)
        self.note(f"{author} posts {post.word} to {to}")
        # Otherwise the post could count as unread since last night.
        self.site.await_clock(self.clock)
        self.model.tell(Kind.POST, post, self.clock.now())
        self.site.post(post)
        return post

    def share_minutes(self, author: str, group: str) -> None:
        post, pdf = Post(next(self.words), author, group), b"%PDF-1.7\r\n" + self.random.randbytes(100_000) + b"\r\n%%EOF\r\n"
        self.note(f"{author} posts {post.word} with a PDF to {group}")
        self.site.await_clock(self.clock)
        self.model.tell(Kind.POST, post, self.clock.now())
        self.files.append((post, self.site.attach(post, pdf), pdf))
        self.check_files()

    def invite(self, author: str, group: str, days: int, is_weekly: bool = False) -> Event:
        event = Event(next(self.words), author, group, (self.clock.now() // DAY + days) * DAY + EVENING, is_weekly=is_weekly)
        self.note(f"{author} invites {group} to {event.word} at {form_time(event.start)}")
        self.site.invite(event)
        if is_weekly:
            self.inboxes.series[event.word] = [event]
        self.events.append(event)
        self.model.tell(Kind.POST, event)
        return event

    def move(self, event: Event, seconds: int) -> None:
        event.move(event.start + seconds)
        self.note(f"{event.author} moves {event.word} to {form_time(event.start)}")
        self.site.change(event, "edit", start=form_time(event.start))
        self.model.tell(Kind.MOVED, event)

    def set_cancelled(self, event: Event, is_cancelled: bool = True) -> None:
        self.note(f"{event.author} {'cancels' if is_cancelled else 'reinstates'} {event.word}")
        self.site.change(event, "cancel", cancelled="yes" if is_cancelled else "no")
        event.is_on = not is_cancelled
        self.model.tell(Kind.CANCELLED if is_cancelled else Kind.REINSTATED, event)

    def cancel_later_date(self, event: Event) -> None:
        self.note(f"{event.author} cancels the second week after {event.word}")
        path = f"/events/{self.site.ids[event.word]}/dates"
        self.site.people[event.author].fill_in(path, path, off=form_time(event.start + 2 * WEEK)[:10], reason="Holidays")
        self.model.tell(Kind.DATES, event)

    def chase(self, event: Event) -> None:
        """The event must go before its usual reminder, which would look the same."""
        self.note(f"{event.author} reminds those who have not decided on {event.word}")
        path = f"/events/{self.site.ids[event.word]}"
        self.site.people[event.author].fill_in(path, f"{path}/remind")
        event.is_chased = True
        self.model.tell(Kind.REMINDER, event)

    def end_series(self, owner: str, event: Event) -> None:
        self.note(f"{owner} makes {event.word} the last date")
        self.site.end_series(owner, event)
        event.is_weekly = False
        self.site.catch_up()
        if "no longer repeats" not in self.site.people[event.author].open("/notifications").text:
            self.fault(f"LOST: the end of the series: {event.author}")

    def delete(self, event: Event) -> str:
        """Returns the text that an app offers for a re-draft."""
        self.note(f"{event.author} deletes {event.word}")
        deleted = self.site.people[event.author].api("DELETE", f"/api/v1/statuses/{self.site.ids[event.word]}")
        event.is_on = False
        self.model.tell(Kind.CANCELLED, event)
        return str(deleted["text"])

    # Members

    def answer(self, name: str, event: Event) -> None:
        self.note(f"{name} is coming to {event.word}")
        self.site.answer(name, event, Answer.COMING)
        event.answer(name, Answer.COMING)

    def collect_answers(self, event: Event, asked_by: Kind = Kind.POST) -> None:
        self.settle()
        for hearing, mail in self.inboxes.mails.items():
            if (hearing.word, hearing.kind) == (event.word, asked_by):
                self.inboxes.scan(mail)
        self.check_answers(event)
        for member in self.members:
            answer = self.random.choice([*Answer, Answer.COMING, None])
            if member.mutes_replies:
                # After a move, this member has only an answer for another day.
                answer = Answer.COMING if asked_by == Kind.POST else None
            if answer is None or not member.answers or event.group not in member.groups:
                continue
            if member.app or member.uses_pages:
                self.site.answer(member.name, event, answer)
            elif not self.answer_by_mail(Hearing(event.word, asked_by, member.name, Channel.MAIL), answer):
                continue
            event.answer(member.name, answer)
            if member.mutes_replies:
                self.site.people[member.name].api("POST", f"/api/v1/statuses/{self.site.ids[event.word]}/mute")
        self.note(f"answers to {event.word}: " + ", ".join(f"{name} {BUTTONS[answer]}" for name, answer in event.answers.items()))
        self.check_answers(event)

    def answer_by_mail(self, hearing: Hearing, answer: Answer) -> bool:
        if not (mail := self.inboxes.mails.get(hearing)):
            return False
        if not (found := links(mail, "/answer?")):
            raise Failed(f"the mail has no link for answering: {mail.text}")
        browser = self.site.visitor()
        browser.open(found[0])
        browser.press(BUTTONS[answer])
        if browser.is_signed_in():
            self.fault(f"WRONG: the link for answering signs {hearing.name} in")
        return True

    def read(self, name: str, posts: list[Post]) -> None:
        """The mails of these posts are certainly not due yet, so they must never come."""
        self.note(f"{name} reads the notifications and {CHOIR}")
        self.site.read_all(name, CHOIR)
        self.model.read(name)
        self.model.withdraw(name, posts)

    def unsubscribe(self, name: str) -> None:
        self.note(f"{name} unsubscribes")
        self.model.members[name].gets_mail = False
        if mails := [mail for hearing, mail in self.inboxes.mails.items() if hearing.name == name]:
            program = self.site.visitor()
            program.require(program.post(stop_link(mails[0]), **{"List-Unsubscribe": "One-Click"}), 200)

    # Servers

    def lose_server(self, is_leader: bool) -> None:
        """The other two must deliver the latest news alone."""
        leader = self.site.leader()
        server = leader if is_leader else next(other for other in self.site.living if other is not leader)
        self.note(f"the {'leader' if is_leader else 'follower'} {server.name} is killed")
        self.site.kill(server)
        self.settle()
        self.site.revive()

    # The provider

    def await_refusal(self) -> None:
        try:
            wait_until(lambda: self.site.mail.refusals, "a server tries to send a mail", self.patience)
        except Failed as problem:
            self.fault(f"LOST: {problem}")

    def limit_mail(self, logins: int = LOGINS, mails: int = MAILS, block: Block | None = None) -> None:
        """Without arguments, the provider has the limits of a new day."""
        if (logins, mails, block) != (LOGINS, MAILS, None):
            self.note(f"the provider answers {block.reply}" if block else f"the provider allows {logins} logins and {mails} mails")
            self.site.mail.hang_up()
        mail = self.site.mail
        mail.refusals, mail.logins_left, mail.mails_left, mail.block = 0, logins, mails, block

    def outlast_refusals(self) -> None:
        """The provider refuses mails for an hour. The site then needs up to 15 minutes to notice the end."""
        self.settle(WITHOUT_MAIL)
        self.await_refusal()
        self.clock.move(HOUR)
        self.note("the provider works again")
        self.limit_mail()
        self.settle(hurry=30)
        self.model.postpone_bundles(self.clock.now())
