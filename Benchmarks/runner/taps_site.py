"""The club of script/bench taps: three servers with TLS, a group with posts and events, and a conversation."""

import base64
import datetime
import hashlib
import random
import re
from pathlib import Path

import mix_steps
from cluster import Cluster
from failure import Failure
from processes import Processes
from servers.person import PASSWORD, Person

READER, ADMIN = "robin", "alice"
# So many people give each of the three answers to an event.
COMING = 3
OTHERS = [f"singer{number}" for number in range(3 * COMING)]
GROUP, POSTS, MESSAGES = "Choir", 60, 10


class Certificate:
    def __init__(self, processes: Processes, folder: Path) -> None:
        self.file, self.key, public = (str(folder.absolute() / name) for name in ("certificate.pem", "key.pem", "public.der"))
        request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=127.0.0.1"
        processes.run([*request.split(), "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", self.key, "-out", self.file], 60)
        processes.run(["openssl", "pkey", "-in", self.key, "-pubout", "-outform", "der", "-out", public], 60)
        # Chromium trusts a key by this hash. If it only ignored the error, it would cache nothing and install no service worker.
        self.key_hash = base64.b64encode(hashlib.sha256(Path(public).read_bytes()).digest()).decode()


class TapsSite:
    def __init__(self, cluster: Cluster, certificate: Certificate) -> None:
        self.cluster = cluster
        for server in cluster.planned.servers.values():
            server.is_secure = True
        tls = ["--web-certificate", certificate.file, "--web-certificate-key", certificate.key]
        cluster.start(flags=["--no-request-limits", "--password-rounds", "4", *tls])
        cluster.wait_ready()
        self.server = next(iter(cluster.planned.servers.values()))
        cluster.planned.operate("admin", "user", "create", ADMIN, "--role", "admin", given=PASSWORD)
        cluster.planned.operate("admin", "access", "open")
        cluster.planned.operate("admin", "sign-up", "open")
        self.admin = self.enter("/login", ADMIN)
        self.reader, *self.others = (self.enter("/signup", name) for name in (READER, *OTHERS))
        self.group = self.admin.api("POST", "/api/starling/groups", title=GROUP)
        self.admin.api("POST", f"/api/starling/groups/{self.group['id']}/members", names=[READER, *OTHERS])
        for other in self.others:
            self.reader.api("POST", f"/api/v1/accounts/{other.id}/follow")
        self.random = random.Random(1)
        self.conversation = self.converse()
        for number in range(POSTS):
            self.post(self.others[number % len(self.others)], self.group["name"] if number % 2 else "")

    def enter(self, path: str, name: str) -> Person:
        person = Person(self.server)
        person.fill_in(path, path, name=name, password=PASSWORD)
        # Unlike an app's token, a key has the admin's rights.
        key = person.api("POST", "/api/starling/keys", name=name, password=PASSWORD)["token"]
        person.authorization = {"Authorization": f"Bearer {key}"}
        person.id = person.api("GET", "/api/v1/accounts/verify_credentials")["id"]
        return person

    def post(self, author: Person, word: str = "", **more: str) -> str:
        text = " ".join([word, *self.random.choices(mix_steps.WORDS, k=22)]).strip()
        return str(author.api("POST", "/api/v1/statuses", status=text, **more)["id"])

    def converse(self) -> str:
        """Returns the path of the conversation."""
        last = ""
        for number in range(MESSAGES):
            author, other = (self.others[0], READER) if number % 2 else (self.reader, OTHERS[0])
            last = self.post(author, f"@{other}", visibility="direct", in_reply_to_id=last)
        return f"/messages/{self.reader.api('GET', '/api/v1/conversations')[0]['id']}"

    def invite(self) -> str:
        """Makes an event that all but the reader have answered, and returns its id."""
        start = f"{datetime.date.today() + datetime.timedelta(days=3)}T19:00"
        fields = {"title": "Rehearsal", "start": start, "zone": "UTC", "place": "Town hall", "audience": f"group-{self.group['topic']}"}
        event: str = re.findall(r"\d+", self.admin.fill_in("/events/new", "/events/new", **fields).headers["Location"])[-1]
        for number, other in enumerate(self.others):
            other.api("POST", f"/api/v1/polls/{event}/votes", choices=[number % 3])
        return event

    def check_stored(self, events: list[str], post: str, message: str) -> None:
        """A page might show an action that has failed."""
        stored = {
            "answer": all(self.reader.api("GET", f"/api/v1/polls/{event}")["own_votes"] for event in events),
            "like": self.reader.api("GET", f"/api/v1/statuses/{post}")["favourited"],
            "message": message in self.reader.api("GET", "/api/v1/conversations")[0]["last_status"]["content"],
        }
        if missing := [what for what, is_stored in stored.items() if not is_stored]:
            raise Failure(f"the servers have not stored the {' and the '.join(missing)}")
