"""The actions of an author, on the pages and in an app. They send back only what the server has shown to them."""

from datetime import UTC, datetime, timedelta
from typing import Any
from urllib.parse import quote

from servers.browser import Refused
from servers.forms import Form
from servers.person import Person

from .model import BUILT_IN_GROUP, GROUPS
from .texts import Writing


def in_days(days: int) -> str:
    return (datetime.now(UTC) + timedelta(days)).strftime("%Y-%m-%dT%H:%M")


def page_of(writing: Writing) -> str:
    if writing.parent or writing.quoted:
        return f"/compose?answers={writing.parent}" if writing.parent else f"/compose?quote={writing.quoted}"
    return "/messages/new" if writing.to else f"/tags/{quote(writing.topic)}" if writing.topic else "/compose"


class Pages:
    name = "the pages"

    def __init__(self, person: Person) -> None:
        self.person = person

    def open_form(self, writing: Writing) -> Form:
        if writing.topic not in GROUPS:
            return self.person.form(page_of(writing), "/posts")
        group = self.person.api("GET", f"/api/starling/groups/{quote(writing.topic)}")["id"]
        if not writing.uses_menu:
            return self.person.form(f"/groups/{group}", "/posts")
        form = self.person.form("/compose", "/posts")
        ending = "members-public" if writing.topic == BUILT_IN_GROUP else group
        if not (options := [option for option in form.controls["visibility"] if option.endswith(ending)]):
            raise Refused(f"the form does not offer {writing.topic}")
        form.fill(visibility=options[0])
        return form

    def compose(self, writing: Writing) -> Form:
        form, choice = self.open_form(writing), writing.choice
        form.fill(message=form.fields["message"] + writing.text)
        if writing.is_markdown:
            form.fill(markdown="yes")
        if writing.to:
            form.fill(to=writing.to)
        elif not writing.keeps_default and writing.topic not in GROUPS:
            if choice.visibility == "unlisted" and "unlisted" in form.controls:
                form.fill(unlisted="yes")
            option = "members-" * choice.is_members_only + choice.visibility.replace("unlisted", "public")
            if option not in form.controls.get("visibility", [form.fields.get("visibility")]):
                raise Refused(f"the form does not offer {option}")
            form.fields["visibility"] = option
        return form

    def send(self, form: Form) -> None:
        """If the form comes back, the author presses Post again without reading it. That must not add readers either."""
        try:
            self.person.submit(form)
        except Refused as refusal:
            self.person.submit(refusal.page.form(form.action))

    def post(self, writing: Writing, **more: str) -> None:
        form = self.compose(writing)
        form.fill(**more)
        self.send(form)

    def post_after_mistake(self, writing: Writing) -> None:
        form = self.compose(writing)
        form.fill(option1="A poll needs two options")
        try:
            self.person.submit(form)
        except Refused as refusal:
            form = refusal.page.form(form.action)
            form.fill(option1="")
            self.send(form)

    def schedule(self, writing: Writing) -> None:
        self.post(writing, time=in_days(2), zone="UTC+00:00")

    def edit(self, post: str, text: str, *, keeps_text: bool) -> None:
        form = self.person.form(f"/posts/{post}/edit", f"/posts/{post}/edit")
        form.fill(message=f"{text} {form.fields['message'] * keeps_text}")
        self.send(form)

    def boost(self, post: str) -> None:
        self.person.fill_in(f"/posts/{post}", f"/posts/{post}/boost")

    def delete_and_undo(self, post: str) -> None:
        self.person.fill_in(f"/posts/{post}/edit", f"/posts/{post}/delete")
        self.person.fill_in(f"/posts/{post}/deleted", f"/posts/{post}/restore")

    def publish(self, scheduled: str) -> None:
        self.person.fill_in("/scheduled", f"/scheduled/{scheduled}/publish")


class App:
    """Most apps know only Mastodon's parameters, and drop all others when they copy a post."""

    def __init__(self, person: Person, *, knows_extensions: bool = True) -> None:
        self.person = person
        self.name = "an app" if knows_extensions else "an app for Mastodon only"
        self.copied = ["visibility", "in_reply_to_id", "spoiler_text"] + ["local_only", "content_type"] * knows_extensions

    def send(self, **parameters: object) -> None:
        self.person.api("POST", "/api/v1/statuses", **parameters)

    def post(self, writing: Writing, **more: str) -> None:
        readers = {"visibility": writing.choice.visibility, "local_only": writing.choice.is_members_only or None}
        self.send(
            status=writing.text,
            topic=writing.topic,
            content_type="text/markdown" * writing.is_markdown,
            in_reply_to_id=writing.parent,
            quoted_status_id=writing.quoted,
            **({} if writing.keeps_default else readers),
            **more,
        )

    def schedule(self, writing: Writing) -> None:
        self.post(writing, scheduled_at=f"{in_days(2)}:00Z")

    def edit(self, post: str, text: str, *, keeps_text: bool) -> None:
        source = self.person.api("GET", f"/api/v1/statuses/{post}/source")
        self.person.api("PUT", f"/api/v1/statuses/{post}", status=f"{text} {source['text'] * keeps_text}")

    def boost(self, post: str) -> None:
        self.person.api("POST", f"/api/v1/statuses/{post}/reblog")

    def delete(self, post: str) -> Any:
        return self.person.api("DELETE", f"/api/v1/statuses/{post}")

    def send_again(self, old: Any, prefix: str, **more: str) -> None:
        self.send(status=prefix + old["text"], **{name: old.get(name) for name in self.copied}, **more)

    def last_scheduled(self) -> Any:
        return self.person.api("GET", "/api/v1/scheduled_statuses?limit=1")[0]

    def postpone(self) -> None:
        self.person.api("PUT", f"/api/v1/scheduled_statuses/{self.last_scheduled()['id']}", scheduled_at=f"{in_days(3)}:00Z")

    def schedule_again(self, prefix: str) -> None:
        old = self.last_scheduled()
        self.person.api("DELETE", f"/api/v1/scheduled_statuses/{old['id']}")
        self.send_again(old["params"], prefix, scheduled_at=old["scheduled_at"])
