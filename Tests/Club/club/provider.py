"""Measures what a club with default settings asks of its mail provider, and what it loses when the provider refuses."""

from collections import Counter
from contextlib import suppress
from itertools import count

from servers import Failed, Program, wait_until
from servers.clock import Clock
from servers.mail_server import Block

from .model import ADMIN, BOARD, CHOIR, DAY, HOUR, Event, Member, Post
from .site import Site, new_site, reader

MOST_LOGINS, LINES, MOST_MAILS, BOARD_SIZE = 4, 9, 2, 3
# A paused site tries again within these seconds.
LONGEST_PAUSE = 900
BLOCK = Block("END", "550 5.4.6 Unusual sending activity detected. Please try after sometime.")
# Each concerns the site's account, and not a recipient. They imitate the replies of providers, but were not recorded from any.
REFUSALS = (
    Block("AUTH", "454 4.7.0 Too many login attempts, please try again later."),
    Block("AUTH", "535 5.7.139 Authentication unsuccessful, basic authentication is disabled."),
    Block("AUTH", "535 Authentication credentials invalid"),
    Block("MAIL", "421 4.4.2 Message submission rate for this client has exceeded the configured limit"),
    Block("MAIL", "550 5.4.5 Daily user sending limit exceeded."),
    Block("MAIL", "550 Sender address is not allowed."),
    Block("RCPT", "450 4.7.1 SASL login name rejected: You are sending too many emails too fast."),
    Block("RCPT", "550 5.1.8 Access denied, bad outbound sender"),
    Block("RCPT", "553 5.7.1 <club@blog.example>: Sender address rejected: not owned by user club"),
    Block("RCPT", "550 Sending too fast"),
    Block("RCPT", "550 5.2.1 This account is disabled"),
    Block("RCPT", "554 5.2.2 The sender's mailbox is full"),
    Block("DATA", "451 Requested action aborted: local error in processing"),
    Block("DATA", "550 5.7.1 Outgoing mail from this account has been suspended"),
    Block("DATA", "550 User has exceeded its 24-hour sending limit."),
    Block("END", "450 4.7.1 <END-OF-MESSAGE>: End-of-data rejected: Number messages per hour exceeded."),
    BLOCK,
    Block("END", "554 5.2.0 STOREDRV.Submission.Exception:OutboundSpamException"),
    Block("END", "554 Message rejected: Email address is not verified."),
    Block("END", "550 The from address does not match a verified Sender Identity."),
)


class Trial:
    def __init__(self, site: Site, clock: Clock, patience: float) -> None:
        self.site, self.clock, self.patience = site, clock, patience
        self.words = (f"zq{number}qz" for number in count(1))

    def readers(self, text: str) -> set[str]:
        return {reader(mail) for mail in self.site.mail.accepted if text in mail.text}

    def await_readers(self, text: str, number: int) -> None:
        wait_until(lambda: len(self.readers(text)) == number, f"{number} members have a mail with {text!r}", self.patience)

    def invite(self, group: str, number: int) -> Event:
        """No reminder is due before the trial ends."""
        self.site.invite(event := Event(next(self.words), ADMIN, group, self.clock.now() + 10 * DAY))
        self.await_readers(event.word, number)
        return event

    def cancel(self, event: Event) -> str:
        """Returns the text that the mails must have. The first of them finds no open connection."""
        self.site.mail.hang_up()
        self.site.change(event, "cancel", cancelled="yes")
        return f"Cancelled: Rehearsal {event.word}"

    def logins(self, event: Event, number: int) -> int:
        before = self.site.mail.logins
        self.await_readers(self.cancel(event), number)
        return self.site.mail.logins - before

    def mails_for_chat(self, number: int) -> int:
        """The most mails to one member for lines that are a minute apart. Nobody reads them on the site, and each must arrive."""
        lines = [Post(next(self.words), ADMIN, CHOIR) for _ in range(LINES)]
        for line in lines:
            self.site.post(line)
            self.await_readers(lines[0].word, number)
            self.site.await_empty_queue(self.patience)
            self.clock.move(60)
            self.site.await_clock(self.clock)
        self.clock.move(HOUR)
        for line in lines:
            self.await_readers(line.word, number)
        self.site.await_empty_queue(self.patience)
        # A repetition in the daily mail would arrive before this event does.
        self.clock.move(DAY)
        self.site.await_clock(self.clock)
        self.invite(CHOIR, number)
        mails = [mail for mail in self.site.mail.accepted if any(line.word in mail.text for line in lines)]
        return max(Counter(map(reader, mails)).values())

    def await_refusal(self) -> None:
        """Waits until the site has given up each mail, or says why it waits."""
        wait_until(lambda: self.site.mail.refusals, "the provider refuses a mail", self.patience)
        wait_until(lambda: all(mail["problem"] for mail in self.site.waiting_mails()), "the site knows of the refusal", self.patience, 0.3)

    def readers_after(self, block: Block, event: Event, number: int) -> int:
        """The members who get a cancellation that met an hour's block. The site tries it at the hour's start and at its end."""
        mail = self.site.mail
        mail.refusals, mail.block = 0, block
        text = self.cancel(event)
        self.await_refusal()
        mail.refusals = 0
        self.clock.move(HOUR)
        wait_until(lambda: mail.refusals or not self.site.waiting_mails(), "the site tries again", self.patience, 0.3)
        mail.block = None

        def has_ended() -> bool:
            self.clock.move(LONGEST_PAUSE // 5)
            return len(self.readers(text)) == number or not self.site.waiting_mails()

        with suppress(Failed):
            wait_until(has_ended, "no mail waits", self.patience, 0.3)
        return len(self.readers(text))


def measure(program: Program, number: int, patience: float) -> list[tuple[str, str, str, bool]]:
    """Each row has a name, the measured and the required value, and whether that is met."""
    clock, names = Clock(program), [f"member{n}" for n in range(number)]
    with new_site(program) as site:
        site.admit([Member(name, gets_mail=True) for name in names])
        site.found(CHOIR, names)
        site.found(BOARD, names[:BOARD_SIZE])
        trial = Trial(site, clock, patience)
        logins = trial.logins(trial.invite(CHOIR, number), number)
        mails = trial.mails_for_chat(number)
        reached = trial.readers_after(BLOCK, trial.invite(CHOIR, number), number)
        losing = [block for block in REFUSALS if trial.readers_after(block, trial.invite(BOARD, BOARD_SIZE), BOARD_SIZE) < BOARD_SIZE]
    for block in losing:
        print(f"loses mail, at {block.step}: {block.reply}")
    return [
        ("logins for one cancellation", str(logins), f"at most {MOST_LOGINS}", logins <= MOST_LOGINS),
        ("refusals that concern the account, and lose mail", f"{len(losing)} of {len(REFUSALS)}", "0", not losing),
        ("mails to each member for an owner's nine lines of chat", str(mails), f"at most {MOST_MAILS}", mails <= MOST_MAILS),
        ("members who get a cancellation after a block of an hour", str(reached), str(number), reached == number),
    ]
