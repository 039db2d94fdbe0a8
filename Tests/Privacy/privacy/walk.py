"""Asks the routes as one viewer, and looks for markers and for signs that a hidden member exists."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from servers import Response
from servers.forms import URL_ENCODED
from servers.instances import ACTIVITY, actor_id

from .filling import LOCKS, QUEUE, SPACE, UNUSED
from .markers import Circle, Findings, Markers, excerpt, whole
from .network import Stream
from .routes import Route, Values, body_of, targets
from .site import Site

HTML, JSON = "text/html", "application/json"
REMOTE = "dora@d.example"
# These headers differ between any two responses, or follow from the body.
CHANGING_HEADERS = ("date", "etag", "content-length", "starling-position", "set-cookie", "x-request-id", "x-ratelimit-remaining")
# Moments and random values, which differ between any two responses.
CHANGING = re.compile(rb'\d{4}-\d\d-\d\dT[\d:.]+Z|"challenge":"[^"]+"')
PROGRAMS_PATHS = tuple(f"/v1/{kind}/{name}/" for kind, name in (("queues", QUEUE), ("spaces", QUEUE), ("spaces", SPACE), ("spaces", LOCKS)))


@dataclass
class Viewer:
    name: str
    circle: Circle
    credentials: Mapping[str, str] = field(default_factory=dict)
    # The names and ids that must behave like unused ones for this viewer.
    unknown: Sequence[str] = ()
    is_instance: bool = False


def unused_like(value: str) -> str:
    return str(int(value) + 999) if value.isdigit() else UNUSED


def outline(response: Response, value: str) -> bytes:
    """The parts of a response that must not depend on whether the name or id `value` is in use."""
    headers = sorted(f"{name}: {text}\n" for name, text in response.headers.items() if name.lower() not in CHANGING_HEADERS)
    # A default avatar is drawn from the name. An uploaded one is a marker.
    body = b"" if response.headers.get_content_maintype() == "image" else response.body
    return CHANGING.sub(b"", f"{response.status}\n{''.join(headers)}".encode() + body).replace(value.encode(), b"NAME")


def difference(ours: bytes, theirs: bytes) -> str:
    place = next((place for place, (one, other) in enumerate(zip(ours, theirs, strict=False)) if one != other), len(ours))
    one, other = (text[max(0, place - 40) : place + 60].decode(errors="replace") for text in (ours, theirs))
    return f"{one!r}, but for an unused one {other!r}"


def wants_sign_in(response: Response) -> bool:
    return response.status == 401 or response.headers.get("Location", "").startswith("/login")


class Walk:
    def __init__(self, site: Site, markers: Markers, values: Values, findings: Findings, *, is_quick: bool) -> None:
        self.site, self.markers, self.values, self.findings, self.is_quick = site, markers, values, findings, is_quick
        self.streams: list[tuple[Viewer, Route, str, Stream]] = []
        self.requests = 0

    def send(self, viewer: Viewer, route: Route, target: str, accept: str, *, is_signed: bool = False) -> Response:
        self.requests += 1
        headers, body = {"Accept": accept, **viewer.credentials}, body_of(route, self.values)
        if body is not None and not route.is_for_programs:
            headers, body = headers | URL_ENCODED, b""
        if is_signed:
            headers |= self.site.others.signed(actor_id(REMOTE), f"get {target}")
        return self.site.line.request(route.method, target, body, headers)

    def inspect(self, viewer: Viewer, place: str, request: str, content: bytes) -> None:
        for marker in self.markers.hidden_from(viewer.circle, content, request):
            example = marker.label if marker.kind == "pictures" else excerpt(content, marker.label)
            self.findings.add(f"{viewer.name} sees {marker.kind}", place, f"{request} has {example}")

    def ask(self, viewer: Viewer, route: Route, target: str, accept: str, twins: dict[str, bytes], *, is_signed: bool = False) -> Response:
        """`twins` keeps the outlines of the responses for unused names."""
        response = self.send(viewer, route, target, accept, is_signed=is_signed)
        request = f"{target} as {accept}" + ", signed" * is_signed
        if stream := self.site.line.take_stream():
            self.streams.append((viewer, route, request, stream))
        self.inspect(viewer, str(route), f"{request} {body_of(route, self.values) or ''}".strip(), whole(response))
        if response.status in (421, 429, 500, 502, 503, 504) and not route.pattern.endswith("/stopz"):
            self.findings.add(f"{viewer.name} gets no answer", str(route), f"{request} has status {response.status}: {response.text[:120]}")
        # A stream opens for everybody, and leaves out the events that its reader may not see.
        if response.status // 100 == 2 and not stream and (target.startswith(PROGRAMS_PATHS) or target == "/v1/statements"):
            self.findings.add(f"{viewer.name} uses programs' spaces", str(route), f"{request} has {response.text[:120]}")
        for value in (value for value in viewer.unknown if value in target):
            unused = unused_like(value)
            twin = target.replace(value, unused)
            if twin not in twins:
                twins[twin] = outline(self.send(viewer, route, twin, accept, is_signed=is_signed), unused)
            if (ours := outline(response, value)) != twins[twin]:
                self.findings.add(
                    f"{viewer.name} can tell that a member exists", str(route), f"{request} has {difference(ours, twins[twin])}"
                )
        return response

    def formats(self, viewer: Viewer, route: Route) -> Sequence[str]:
        usual = JSON if route.is_for_programs else HTML
        if viewer.is_instance:
            return [ACTIVITY] if self.is_quick or route.method != "GET" else [ACTIVITY, usual]
        return [usual] if self.is_quick or route.method != "GET" else [HTML, JSON, ACTIVITY]

    def visit(self, viewer: Viewer, route: Route) -> None:
        listed = targets(route, self.values, with_usual=not self.is_quick)
        if self.is_quick and route.method != "GET":
            listed = listed[:3] + listed[3:][-1:]
        for accept in self.formats(viewer, route):
            responses = self.ask_all(viewer, route, listed, accept, is_signed=False)
            if viewer.is_instance and route.method == "GET" and accept == ACTIVITY:
                self.ask_signed(viewer, route, listed, responses)

    def ask_signed(self, viewer: Viewer, route: Route, listed: Sequence[str], unsigned: Sequence[Response]) -> None:
        """A signature takes long to make. So only routes that serve documents, or that heed a signature, get one for each value."""
        serves_documents = any(response.headers.get_content_type() == ACTIVITY for response in unsigned)
        if self.is_quick and not serves_documents and (route.is_for_programs or unsigned[0].status not in (401, 403)):
            return
        first = self.ask(viewer, route, listed[0], ACTIVITY, {}, is_signed=True)
        if serves_documents or first.status != unsigned[0].status:
            self.ask_all(viewer, route, listed[1:], ACTIVITY, is_signed=True)

    def ask_all(self, viewer: Viewer, route: Route, listed: Iterable[str], accept: str, *, is_signed: bool) -> list[Response]:
        responses: list[Response] = []
        twins: dict[str, bytes] = {}
        for target in listed:
            responses.append(self.ask(viewer, route, target, accept, twins, is_signed=is_signed))
            # The route wants a member both for a public and for a hidden value.
            if self.is_quick and len(responses) == 2 and "?" not in target and all(map(wants_sign_in, responses)):
                break
        return responses

    def close_streams(self) -> None:
        for viewer, route, request, stream in self.streams:
            self.inspect(viewer, str(route), request, stream.read())
            stream.close()
        self.streams.clear()
