"""A person with a confirmed address and a phone, and all that the site has told them."""

import re

from servers import Server, wait_until
from servers.mail_server import Mail, MailServer
from servers.page import Page
from servers.person import PASSWORD, Person
from servers.push_service import PushService

CONFIRMATION = "/account/email/confirm"
# Every member gets this after a restore.
RESTORE_NOTICE = "was restored from a backup, and"
CHANNELS = ("mail", "push", "page", "app")


class Listener(Person):
    def __init__(self, name: str, server: Server, mail: MailServer, push: PushService) -> None:
        """The account must exist."""
        super().__init__(server)
        self.name, self.mail, self.push = name, mail, push
        self.sign_in(name, PASSWORD)
        key = self.api("POST", "/api/starling/keys", name=name, password=PASSWORD)
        self.token, self.authorization = key["token"], {"Authorization": f"Bearer {key['token']}"}
        self.api("POST", "/api/v1/push/subscription", subscription=push.subscription(name), data={"alerts": {"mention": True}})
        self.fill_in("/account/email", "/account/email", address=f"{name}@example.org")
        self.fill_in(wait_until(self.confirmation_link, f"{name} is asked to confirm the address"), CONFIRMATION)
        # The steps above cause messages of their own.
        self.earlier = {channel: len(self.messages(channel)) for channel in CHANNELS}

    def confirmation_link(self) -> str | None:
        return next((link for mail in self.mails() for link in re.findall(r"https?://\S+", mail.text) if CONFIRMATION in link), None)

    def mails(self) -> list[Mail]:
        return [mail for mail in self.mail.accepted if mail.recipient == f"{self.name}@example.org"]

    def heard(self, channel: str) -> list[str]:
        """The text of each message since the address was confirmed, the oldest first."""
        return [text for text in self.messages(channel)[self.earlier[channel] :] if RESTORE_NOTICE not in text]

    def messages(self, channel: str) -> list[str]:
        if channel == "mail":
            return [str(mail.message["Subject"]) for mail in self.mails()]
        if channel == "push":
            return [f"{push.message['title']}: {push.message['body']}" for push in self.push.accepted if push.phone == self.name]
        if channel == "app":
            found = self.api("GET", "/api/v1/notifications?types[]=mention")[::-1]
            return [Page(each["status"]["content"]).text for each in found if each["status"]["visibility"] in ("private", "direct")]
        items = re.findall(r"<li.*?</li>", self.open("/notifications").html.partition('<ol class="posts notifications">')[2], re.DOTALL)
        return [Page(item).text for item in reversed(items)]
