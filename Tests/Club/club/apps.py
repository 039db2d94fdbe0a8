"""The alerts that six Mastodon apps ask for, and the types of notifications that they show."""

from typing import NamedTuple

BASIC = ("mention", "favourite", "reblog", "follow", "poll")
USUAL = (*BASIC, "status", "update", "follow_request")


class App(NamedTuple):
    # An app without alerts gets no push.
    alerts: tuple[str, ...]
    types: tuple[str, ...] = USUAL
    # Whether one unknown type empties the whole list.
    is_brittle: bool = False
    shows_any_push: bool = False


APPS = {
    "ios": App(BASIC, (*BASIC, "status", "follow_request")),
    "android": App((*BASIC, "status", "quote"), (*BASIC, "status")),
    "icecubes": App((*BASIC, "status"), shows_any_push=True),
    "tusky": App(USUAL),
    "tuba": App(()),
    "tokodon": App((), is_brittle=True),
}
PHONES = [app for app in APPS.values() if app.alerts]
