"""Turns each route of routes.txt into requests that ask for marked things."""

import base64
import itertools
import json
import re
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple
from urllib.parse import quote

from servers import Failed
from servers.instances import HOST, SITE

from .filling import AUTHOR, PUBLIC_TOPIC, QUEUE, QUIET
from .markers import PREFIX

LIST = Path(__file__).resolve().parents[1] / "routes.txt"
Values = Mapping[str, Sequence[str]]

# The sorts of values for each parameter. The first entry whose expression is found in the route's pattern counts.
ID_SORTS = {
    r"/accounts/:id|/suggestions/": "account",
    r"^/@|/statuses/:id|/posts?/:id|/polls/|/events/|/announcements/": "post",
    r"/groups/": "group",
    r"/media/|/files/|/attachments/": "picture",
    r"/messages/|/conversations/": "conversation",
    r"/collections/": "collection",
    r"/lists?/": "list",
    r"/filters/": "filter",
    r"/scheduled": "scheduled",
    r"/notifications/": "notification account",
    r"/reports/": "report",
    r"/queues/": "job",
    r"/tuples/": "tuple",
    r"/follow_requests/": "account",
    r"^/cluster/|/sessions/|/reservations/|/credentials/|/invitations/|/domain_|/appeals/|/strikes/": "number",
    r"/moderation/:id|/undone/|/notes/|/warnings/|/featured_tags/|/async_refreshes/": "number",
    # A new route with an id gets all of them.
    r"": "account post group picture conversation collection list filter scheduled notification report job tuple",
}
SORTS = {
    "id": ID_SORTS,
    "name": {r"/tags/": "topic", r"^/assets/|/download/|/reactions/": "word", r"^/posters/": "picture", r"": "name"},
    "user": {r"": "name"},
    "file": {r"": "name file"},
    "number": {r"": "account"},
    "topic": {r"": "topic"},
    "tag": {r"": "topic"},
    "group": {r"": "group"},
    "space": {r"": "space"},
    "queue": {r"": "queue"},
    "key": {r"": "notification-key"},
    "quote": {r"": "number"},
    "item": {r"": "number"},
    "picture": {r"": "site-picture"},
    "host": {r"": "host"},
    "url": {r"": "encoded-address"},
    "signature": {r"": "word"},
    "token": {r"": "word"},
    "step": {r"": "word"},
}

SEARCHES = (f"q={PREFIX}", f"q={AUTHOR}", "q={name}", "q=@{name}", "q=from:{name}", "q=%23{topic}", f"q={SITE}/@{{name}}")
ADDRESSES = (f"{SITE}/@{{name}}", f"{SITE}/@{AUTHOR}/{{post}}", f"{SITE}/posts/{{post}}")
# The queries of the GET routes in whose pattern the expression is found. A name in braces stands for each value of that sort.
QUERIES: dict[str, Sequence[str]] = {
    r"/search$|^/names$": (*SEARCHES, "q=has:media", "q=has:poll"),
    r"^/search$|/v./search$": (f"q={PREFIX}pinnedq", f"q={PREFIX}followersq", f"q={PREFIX}messageq", f"q={PREFIX}rehearsalq"),
    r"/v./search$": (
        *(f"resolve=true&q={address}" for address in ADDRESSES),
        *(f"q={PREFIX}&type={kind}" for kind in ("accounts", "hashtags", "statuses")),
        f"q={PREFIX}&account_id={{account}}",
    ),
    r"/lookup$": ("acct={name}", f"acct={{name}}@{HOST}"),
    r"/webfinger$": (f"resource=acct:{{name}}@{HOST}", f"resource={SITE}/users/{{name}}", f"resource={SITE}/@{{name}}"),
    r"^/authorize_interaction$": ("acct={name}", *(f"uri={address}" for address in ADDRESSES)),
    r"/oembed$": [f"url={address}" for address in ADDRESSES],
    r"/timelines/link$": (f"url=https://b.example/{PREFIX}linkq",),
    r"/v1/accounts$|/relationships$|/familiar_followers$": ("id[]={account}",),
    r"/v1/statuses$": ("id[]={post}",),
    r"/directory$": ("order=new", "order=active", "offset=1"),
    r"/accounts/:id/statuses$": ("pinned=true", "only_media=true", f"tagged={PUBLIC_TOPIC}"),
    r"/timelines/public$": ("local=true", "only_media=true"),
    r"^/users/:user/(outbox|followers|following)$|/replies$|/outbox$": ("page=true", "page=1"),
    r"z$|^/health$": ("verbose", "verbose=1"),
    r"^/live$": (
        *(f"list={name}" for name in ("everyone", "home", "messages", "{list}")),
        *("messages={conversation}", "group={group}", "topic={topic}", "person={name}", "post={post}"),
    ),
    r"/streaming/hashtag": ("tag={topic}",),
    r"/streaming/list": ("list={list}",),
    r"/streaming$": ("stream=public", "stream=direct"),
    r"^/compose$": ("reply={post}", "quote={post}", "group={group}"),
    r"^/events/new$": ("copy={post}", "group={group}"),
    r"^/events$": ("group={group}",),
    r"^/messages/new$": ("to={name}",),
    r"/calendar.ics$|/answer$|^/stop-mail$": (f"user={QUIET}&code=wrong",),
    r"^/arrived$": ("id={post}",),
    r"^/spaces/:space$|/spaces/:space/events$": ("template=[null]", "template=[null,null,null]"),
    r"^/v1/spaces/:space/events$": ("template=[null]&from=1.0",),
}
# All other GET routes get these, so that a new one is also asked with a query.
USUAL_QUERIES = (f"q={PREFIX}", f"acct={QUIET}", f"user={QUIET}", "limit=80")


class Route(NamedTuple):
    method: str
    pattern: str

    def __str__(self) -> str:
        return f"{self.method} {self.pattern}"

    @property
    def is_for_programs(self) -> bool:
        return self.pattern.startswith(("/api/", "/v1/", "/request", "/oauth/userinfo", "/.well-known/", "/nodeinfo/"))


def read_routes(file: Path) -> list[Route]:
    routes = [Route(*line.split()) for line in file.read_text().splitlines()]
    if unknown := [f"{name} in {route}" for route in routes for name in parameters(route.pattern) if name not in SORTS]:
        raise Failed(f"add these parameters to SORTS in Tests/Privacy/privacy/routes.py: {', '.join(unknown)}")
    return routes


def parameters(pattern: str) -> list[str]:
    return [name or star for name, star in re.findall(r":(\w+)|(\*+)", pattern)]


def with_constants(values: Values, *, is_quick: bool) -> Values:
    """A quick walk asks only for the author, a quiet member and the first admin. It still looks for the markers of all members."""
    if is_quick:
        values = {**values, "name": values["name"][:3], "account": values["account"][:3]}
    names = values["name"]
    constants = {"word": ["word"], "number": ["1"], "queue": [QUEUE], "host": ["b.example"], "site-picture": ["icon", "banner"]}
    address = base64.urlsafe_b64encode(f"{SITE}/@{AUTHOR}".encode()).decode().rstrip("=")
    return {**values, **constants, "file": [f"{name}.png" for name in names], "encoded-address": [address]}


def paths(route: Route, values: Values) -> Iterator[str]:
    """The route's path with each fitting value. The first has the most public ones."""
    names, choices = parameters(route.pattern), []
    for name in names:
        sorts = next(sorts for expression, sorts in SORTS[name].items() if re.search(expression, route.pattern))
        choices.append([value for sort in sorts.split() for value in values[sort]])
        if name == "user" and route.pattern == "/@:user":
            choices[-1] += [value + suffix for value in values["name"] for suffix in (".rss", ".atom", f"@{HOST}")]
    for chosen in itertools.product(*choices):
        given = dict(zip(names, chosen, strict=True))
        if is_worth_asking(given, values):
            yield re.sub(r":(\w+)", r"{\1}", route.pattern).format_map({name: quote(value, safe="@") for name, value in given.items()})


def is_worth_asking(given: Mapping[str, str], values: Values) -> bool:
    """In a path with a person and a post, the person is the post's author or `AUTHOR`, unless the post is the public one."""
    person, post = given.get("user") or given.get("number"), given.get("id")
    if not person or post not in values["post"][1:]:
        return True
    return person in (AUTHOR, values["account"][0], *values[f"author of {post}"])


def queries(route: Route, values: Values, *, with_usual: bool) -> Iterator[str]:
    if route.method != "GET":
        return
    own = [query for expression, listed in QUERIES.items() if re.search(expression, route.pattern) for query in listed]
    for query in own or (USUAL_QUERIES if with_usual and not parameters(route.pattern) else ()):
        if sort := re.search(r"\{(\w+)\}", query):
            yield from (query.replace(sort[0], quote(value)) for value in values[sort[1]])
        else:
            yield query


def targets(route: Route, values: Values, *, with_usual: bool) -> list[str]:
    endings = ["", *(f"?{query}" for query in queries(route, values, with_usual=with_usual))]
    return [path + ending for path in paths(route, values) for ending in endings]


def body_of(route: Route, values: Values) -> object:
    """A body that the route accepts, if it reads or takes tuples or jobs."""
    verb, job = route.pattern.rpartition("/")[2], json.loads(values["job"][0])
    if route.pattern == "/request":
        payload = {"pattern": [None] * 3} if route.method == "GET" else {"user": "stranger", "topic": "news", "content": "Hello"}
        return {"type": route.method.lower(), "payload": payload}
    if route.method in ("GET", "DELETE"):
        return None
    if route.pattern == "/v1/statements":
        return {"alternatives": [{"guard": {"read": {"space": values["space"][0], "template": [None]}}, "steps": []}]}
    if route.pattern.startswith("/v1/queues/"):
        by_id = {name: {"id": job} for name in ("state", "retry", "cancel", "delete")}
        return {**by_id, "add": {"job": "A stranger's"}, "report": {"worker": "stranger"}}.get(verb, {})
    if route.pattern.startswith("/v1/spaces/"):
        by_template = {name: {"template": [None]} for name in ("read", "read-all", "take", "take-all", "count")}
        return {**by_template, "tuples": {"tuple": [1]}, ":id": {"tuple": [1]}, "renew": {"lease": 3600}}.get(verb, {})
    return {}
