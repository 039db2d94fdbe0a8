"""The checks that need more than a search for markers in each route."""

import json
import re
from collections.abc import Iterable, Iterator
from urllib.parse import quote

from servers import Failed, Response

from .filling import ACCOUNTS, AUTHOR, PATIENCE, PUBLIC_TEXT, QUEUE, STATUSES, Filling
from .markers import PREFIX, Circle, Findings, whole
from .network import LOOPBACK, OTHER_MACHINE, PROXIED, Line
from .routes import Route, body_of
from .site import Site
from .walk import HTML, JSON, Viewer, Walk

HEALTH_CHECKS = ("/livez", "/readyz", "/writez", "/stopz", "/health")
# The routes that work before the first account. The page /setup needs the assets and the choice of a language.
BEFORE_ADMIN = re.compile(r"/setup|/assets/|/site/|/favicon\.ico$|/language$|/\.well-known/acme-challenge/|/api/v1/streaming/health$")
# The most fields of a tuple, and the most that a record of the microblog is likely to have.
MOST_FIELDS, USUAL_FIELDS = 64, 16


def before_first_admin(site: Site, routes: Iterable[Route], findings: Findings) -> None:
    """A program with a token adds a job, and a stranger tries each route and the native port."""
    token = site.token("early")
    job = site.must("POST", f"/v1/queues/{QUEUE}/add", {"job": f"{PREFIX}jobq"}, token).json()
    values = {"job": [str(job["id"])], "space": [QUEUE]}
    for route in routes:
        if BEFORE_ADMIN.match(route.pattern) or route.pattern in HEALTH_CHECKS:
            continue
        path = re.sub(r":\w+", "1", re.sub(r":(space|queue)", QUEUE, route.pattern))
        accept = JSON if route.is_for_programs else HTML
        response = site.line.request(route.method, path, body_of(route, values), {"Accept": accept})
        is_refused = response.status == 503 and (not path.startswith("/v1/") or response.json()["code"] == "awaits-admin")
        # These two treat a stranger as they do later.
        is_refused |= (path, response.status) == ("/metrics", 401) or (path == "/v1/cluster" and has_only_status(response))
        if not is_refused and response.headers.get("Location") != "/setup":
            findings.add("stranger is served before the first admin", str(route), f"status {response.status}")
    if not site.is_behind_proxy:
        result = site.run_client("tuple", "write", "blog", '["stranger","news","Hello"]', seconds=0.5)
        if result.returncode == 0:
            findings.add("stranger is served before the first admin", "the native port", "`tuple write` succeeds")
    # The native port serves the token, and the operator's key.
    secret = token["Authorization"].removeprefix("Bearer ")
    operator = ("--operator-file", str(site.launch.operator_file))
    for who, command, given in (("token", ("add", QUEUE, f"{PREFIX}jobq"), secret), ("operator", ("show", QUEUE, *operator), "")):
        if (result := site.run_client("queue", *command, token=given, seconds=PATIENCE)).returncode:
            findings.add(f"{who} is refused before the first admin", "the native port", result.stderr)


def spaces(walk: Walk, viewer: Viewer) -> None:
    """Reads the tuples of each length in each space that the operator sees."""
    site = walk.site
    for space in sorted({*site.spaces(), "names"}):
        for fields in range(1, 1 + (USUAL_FIELDS if walk.is_quick else MOST_FIELDS)):
            body: dict[str, object] = {"template": [None] * fields}
            while True:
                walk.requests += 1
                response = site.line.request("POST", f"/v1/spaces/{quote(space, safe='')}/read-all", body, viewer.credentials)
                walk.inspect(viewer, f"the space {space}", f"read-all of {fields} fields in {space}", response.body)
                if response.status not in (200, 401, 403):
                    raise Failed(f"read-all in {space} was answered {response.status}: {response.text}")
                if response.status != 200 or not (following := response.json().get("next")):
                    break
                body["after"] = following
            if response.status == 200 and viewer.circle == Circle.EVERYBODY and space in ("accounts", "names"):
                walk.findings.add(f"{viewer.name} reads a space that needs a token", f"the space {space}", "read-all succeeds")
            # A policy that refuses a caller for all tuples does so for each length.
            if response.status != 200 and walk.is_quick and fields == 3:
                break


def native_port(walk: Walk, viewer: Viewer, filling: Filling) -> None:
    token = viewer.credentials.get("Authorization", "").removeprefix("Bearer ")
    commands: list[tuple[str, ...]] = [("tuple", "read-all", filling.values["space"][0], "[null]")]
    if not walk.is_quick:
        commands += [("tuple", "spaces"), ("queue", "list"), ("queue", "show", QUEUE), ("timeline",), ("search", PREFIX)]
    for command in commands:
        result = walk.site.run_client(*command, token=token, seconds=10)
        walk.inspect(viewer, "the native port", " ".join(command), (result.stdout + result.stderr).encode())


def outside_lines(site: Site) -> Iterator[tuple[str, Line]]:
    """All ways to ask that are not both local and direct."""
    host, port = site.launch.host, site.launch.port
    yield "as usual", site.line
    if not site.is_behind_proxy:
        yield "from another machine, with Host: localhost", Line(OTHER_MACHINE, host, port, {"Host": f"localhost:{port}"})
        yield "from another machine, forwarded for the loopback", Line(OTHER_MACHINE, host, port, {"X-Forwarded-For": LOOPBACK})
    for name, value in (*PROXIED.items(), ("Forwarded", f"for={OTHER_MACHINE}"), ("X-Real-IP", OTHER_MACHINE)):
        yield f"from the loopback, with {name}", Line(LOOPBACK, host, port, {"Host": f"localhost:{port}", name: value})
    if site.is_behind_proxy and site.has_public_address:
        yield "through a proxy that adds no header", Line(LOOPBACK, host, port)


def has_only_status(response: Response) -> bool:
    if response.headers.get_content_type() != JSON:
        return len(response.text.strip().splitlines()) <= 1
    return all(not value or not isinstance(value, list | dict) for value in response.json().values())


def operations(walk: Walk, visitor: Viewer, member: Viewer) -> None:
    """Metrics, problems and the reasons of health checks need a member, a token, or a direct local request."""
    site, kind = walk.site, f"{visitor.name} sees the servers' state"
    pages = ("/metrics", "/cluster", "/cluster/figures")
    for path in pages if not site.has_public_address else pages[:1]:
        site.must("GET", path, headers=member.credentials)
    for how, line in outside_lines(site):
        for path in pages:
            if line.request("GET", path).status == 200:
                walk.findings.add(kind, f"GET {path}", f"{how}: status 200")
        status = line.request("GET", "/v1/cluster")
        walk.inspect(visitor, "GET /v1/cluster", how, whole(status))
        if filled := [name for name, value in status.json().items() if value and isinstance(value, list | dict)]:
            walk.findings.add(kind, "GET /v1/cluster", f"{how}: it has {', '.join(filled)}")
        for path in HEALTH_CHECKS:
            for response in (line.request("GET", path + query) for query in ("", "?verbose")):
                if not has_only_status(response):
                    walk.findings.add(kind, f"GET {path}", f"{how}: {response.text[:120]!r}")


def public_things(site: Site, filling: Filling, findings: Findings) -> None:
    """Visitors still see the public post and its author. Only hidden members follow, like, boost, quote or answer them."""
    for path in (f"/@{AUTHOR}", f"/posts/{filling.public_post}", "/api/v1/timelines/public", f"/@{AUTHOR}.rss"):
        if PUBLIC_TEXT not in site.person().get(path).text:
            findings.add("visitor misses the public post", path, "the text is not there")
    post = site.must("GET", f"{STATUSES}/{filling.public_post}").json()
    account = site.must("GET", f"{ACCOUNTS}/{filling.people[AUTHOR].id}").json()
    counts = {name: (post[name], 0) for name in ("favourites_count", "reblogs_count", "replies_count", "quotes_count")}
    counts |= {name: (account[name], right) for name, right in (("followers_count", 0), ("following_count", 0), ("statuses_count", 1))}
    if not site.federates:
        statistics = site.must("GET", "/api/v1/instance").json()["stats"]
        counts |= {name: (statistics[name], 1) for name in ("user_count", "status_count")}
        counts["active_month"] = site.must("GET", "/api/v2/instance").json()["usage"]["users"]["active_month"], 1
        if (node := site.line.request("GET", "/nodeinfo/2.0")).status == 200:
            usage = json.loads(node.body)["usage"]
            counts |= {f"NodeInfo's {name}": (count, 1) for name, count in (usage["users"] | {"posts": usage["localPosts"]}).items()}
    for name, (count, most) in counts.items():
        if count > most:
            findings.add("visitor counts hidden members or posts", name, f"{count} instead of {most}")
