"""The HTTP doors: each route is there, and says what it said to requests of all kinds, bad ones above all."""

import re
from typing import Any

from servers.browser import Browser

from . import recorded
from .cluster import Cluster
from .comparison import differences, without
from .shapes import misfits, shape

PASSWORD = "a long password"
# The values for the variables in a route's path. Only the user exists.
PLACES = {":name": "ada", ":user": "ada"}
# The members of OpenAPI that are prose.
PROSE = {"description", "summary", "example", "examples", "info", "title"}


class Visitor:
    """Asks one server, as nobody or as an admin who is signed in."""

    def __init__(self, cluster):
        self.cluster = cluster
        cluster.program.must("admin", "user", "create", "ada", "--role", "admin", *cluster.connection(operator=True), given=PASSWORD + "\n")
        cluster.operate("admin", "access", "open")
        signed_in = {"name": "ada", "password": PASSWORD}
        key = cluster.ask("POST", "/api/starling/keys", signed_in)[1]["token"]
        browser = Browser(cluster.servers["a"].request)
        browser.sign_in("ada", PASSWORD)
        self.admin = {"Authorization": f"Bearer {key}", "Cookie": browser.cookie_header}

    def visit(self, route):
        """Returns a route's responses, by the kind of request and caller."""
        method, pattern = route.split()
        path = re.sub(r":\w+", lambda part: PLACES.get(part[0], "1"), pattern)
        answers = {
            "is there": "yes" if method in self.cluster.ask("PROPFIND", path)[2].get("Allow", "").split(", ") else "no",
            "to nobody": self.answer(method, path),
            "to an admin": self.answer(method, path, self.admin),
            "to an unknown parameter": self.answer(method, path + "?nonsense=1", self.admin),
        }
        if method not in ("GET", "DELETE"):
            answers["to an unknown member"] = self.answer(method, path, self.admin, {"nonsense": 1})
            answers["to what is no JSON"] = self.answer(method, path, {**self.admin, "Content-Type": "application/json"}, b"{")
        return answers

    def answer(self, method, path, headers=None, body=None):
        """An answer's status with its kind, or where a redirect leads, or which error it is; and the shape of its JSON."""
        status, found, fields = self.cluster.ask(method, path, body, headers)
        kind = fields.get_content_type() if "Content-Type" in fields else "nothing"
        if "Location" in fields:
            return f"{status} to {fields['Location'].partition('?')[0]}"
        if kind != "application/json" or path.startswith("/openapi.json"):
            return f"{status} {kind}"
        if status >= 400:
            # OAuth has its own errors, with the code where ours have a sentence. Errors for the pages' scripts have no code.
            kind = found.get("code") or found.get("error", kind)
        return {f"{status} {kind}": shape(found)}


def visits(program, folder, routes):
    """Goes through all routes, and those last that sign out."""
    with Cluster(folder, program) as cluster:
        # Each refused sign-in costs a hash.
        cluster.run("--password-rounds", "10")
        visitor = Visitor(cluster)
        for route in sorted(routes, key=lambda route: (route.endswith(("/logout", "DELETE /api/starling/keys", "/revoke")), route)):
            yield route, visitor.visit(route)


def record(release, program, folder):
    """Notes what all routes of the list say, and the description of those that have one."""
    recorded.write(f"{release}/routes.json", dict(visits(program, folder, recorded.read_lines("routes.txt"))))


def check(release, program, folder):
    """Yields routes that are gone, or answer otherwise."""
    known = recorded.read(f"{release}/routes.json")
    for route, now in visits(program, folder, known):
        yield from misfits(known[route], now, route)


# The description of the API, for programs that make programs from it.


def description(program, folder):
    """OpenAPI without what it says for people."""
    with Cluster(folder, program) as cluster:
        cluster.run()
        return without(resolved(cluster.ask("GET", "/openapi.json")[1]), PROSE)


def resolved(document: dict[str, Any]) -> Any:
    """Writes out the shared responses, parameters and headers wherever they are used. Their names are no part of the API."""
    components = dict(document["components"])
    kinds = ("responses", "parameters", "headers")
    shared = {f"#/components/{kind}/{name}": part for kind in kinds for name, part in components.pop(kind, {}).items()}

    def written_out(value: Any) -> Any:
        if isinstance(value, dict):
            return {key: written_out(item) for key, item in shared.get(value.get("$ref"), value).items()}
        return [written_out(item) for item in value] if isinstance(value, list) else value

    return written_out(document | {"components": components})


def record_description(release, program, folder):
    """Notes the description."""
    recorded.write(f"{release}/openapi.json", description(program, folder))


def check_description(release, program, folder):
    """Yields what it does not say any more."""
    yield from differences(recorded.read(f"{release}/openapi.json"), description(program, folder))
