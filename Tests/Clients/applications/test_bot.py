"""Examples/bot, with three servers. The bot reaches them through relays, which let a test act right after a post is stored."""

import os
import sys
import tempfile
import threading
import unittest
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from servers import BROKEN, Cluster, Process, Program, wait_until
from servers.person import PASSWORD
from servers.waiting import PATIENCE

from .application import ROOT

BOT = ROOT / "Examples/bot/bot.py"
# The job of a killed bot returns when its session ends, which usually takes 30 seconds.
WITH_SHORT_SESSION = f"""
import functools, runpy, starling
starling.connect = functools.partial(starling.connect, session_timeout=2)
runpy.run_path({str(BOT)!r})
"""
# The mention's text and parameters, and the readers of its answer. `member` follows ada, and `fan` follows the bot.
MEMBERS = {"ada", "member", "fan"}
AUDIENCES = {
    "public": ("@bot hello", {"visibility": "public", "local_only": False}, {*MEMBERS, "visitor"}),
    "unlisted": ("@bot hello", {"visibility": "unlisted", "local_only": False}, {*MEMBERS, "visitor"}),
    "all members": ("@bot hello", {"visibility": "public", "local_only": True}, MEMBERS),
    "open group": ("@bot !hiking", {}, MEMBERS),
    "private group": ("@bot !choir", {}, {"ada", "member"}),
    "group without the bot": ("@bot !chess", {}, {"ada"}),
    "followers": ("@bot hello", {"visibility": "private"}, {"ada"}),
    "direct": ("@bot <b>#tea</b>", {"visibility": "direct"}, {"ada"}),
}


def audience(post):
    return post["visibility"], post["local_only"], post.get("group", {}).get("id")


class Relay(BaseHTTPRequestHandler):
    def relay(self):
        test, target = self.server.test, self.server.target
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))) or None
        is_answer = self.command == "POST"
        if is_answer and test.forgets_keys:
            del self.headers["Idempotency-Key"]
        with suppress(*BROKEN):
            response = target.request(self.command, self.path, body, dict(self.headers))
            if is_answer and response.status == 200 and test.accidents:
                test.accidents.pop()(target)
                return
            self.send_response(response.status)
            self.send_header("Content-Length", str(len(response.body)))
            self.end_headers()
            self.wfile.write(response.body)

    do_GET = do_POST = do_PATCH = relay

    def log_message(self, *_):
        pass


class BotTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="bot-")))
        cls.cluster = cls.enterClassContext(Cluster(Program(os.environ["STARLING_PROGRAM"], cls.folder), cls.folder))
        cls.revive()
        cls.keys = {}
        for name in ("ada", "bot", "member", "fan", "robot"):
            cls.cluster.operate("admin", "user", "create", name, "--role", "admin" if name == "ada" else "user", given=PASSWORD)
            cls.keys[name] = cls.api("visitor", "POST", "starling/keys", name=name, password=PASSWORD)["token"]
        cls.cluster.operate("admin", "access", "open")
        cls.ids = {name: cls.api(name, "GET", "v1/accounts/verify_credentials")["id"] for name in cls.keys}
        cls.api("member", "POST", f"v1/accounts/{cls.ids['ada']}/follow")
        cls.api("fan", "POST", f"v1/accounts/{cls.ids['bot']}/follow")
        cls.api("robot", "PATCH", "v1/accounts/update_credentials", bot=True)
        for title, is_open, names in (("hiking", True, ["bot"]), ("choir", False, ["bot", "member"]), ("chess", True, ["member"])):
            cls.api("ada", "POST", "starling/groups", title=title, open=is_open)
            cls.api("ada", "POST", f"starling/groups/{title}/members", names=names)
        token = cls.cluster.operate("admin", "token", "create", "--user", "word-bot").strip()
        cls.environment = cls.cluster.program.environment | {
            "BOT_KEY": cls.keys["bot"],
            "STARLING_TOKEN": token,
            "STARLING_CLIENT_FILE": str(cls.cluster.client_file),
            "PYTHONPATH": str(ROOT / "Clients/python"),
        }

    @classmethod
    def revive(cls):
        if dead := [name for name, server in cls.cluster.servers.items() if server.has_ended()]:
            cls.cluster.start(*dead, options=["--no-request-limits"])
            cls.cluster.wait()

    def setUp(self):
        self.revive()
        # An accident happens instead of the response to the bot's next post.
        self.accidents, self.forgets_keys, self.relays = [], False, []
        for target in self.cluster.servers.values():
            relay = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), Relay))
            relay.test, relay.target = self, target
            threading.Thread(target=relay.serve_forever, args=(0.05,)).start()
            self.addCleanup(relay.shutdown)
            self.relays.append(f"http://127.0.0.1:{relay.server_port}")

    @classmethod
    def server(cls):
        return next(server for server in cls.cluster.servers.values() if not server.has_ended())

    @classmethod
    def request(cls, who, method, path, /, **fields):
        headers = {"Authorization": f"Bearer {cls.keys[who]}"} if who != "visitor" else {}
        return cls.server().request(method, f"/api/{path}", fields or None, headers)

    @classmethod
    def api(cls, who, method, path, /, **fields):
        response = cls.request(who, method, path, **fields)
        assert response.status == 200, (path, response.status, response.text)
        return response.json()

    def command(self, *arguments):
        """Runs a command with the program's token."""
        return self.cluster.program.must(*arguments, more=self.environment | {"STARLING_REQUEST_TIMEOUT": str(PATIENCE)})

    def mention(self, text="@bot hello", by="ada", **fields):
        return self.api(by, "POST", "v1/statuses", status=text, **fields)

    def start_bot(self, *program):
        log = self.folder / f"{self._testMethodName}.log"
        return self.enterContext(Process([sys.executable, *(program or [BOT]), *self.relays], log, env=self.environment))

    def wait_for_all_answers(self, bot):
        """Waits until the bot has seen the newest mention, and every job has ended well."""
        self.catch_up()
        newest = self.api("bot", "GET", "v1/notifications?types[]=mention")[0]["id"]
        bot.wait_until(lambda: f'"{newest}"' in self.command("tuple", "read-all", "bot", '["seen",null]'), "the bot has seen all")
        bot.wait_until(lambda: self.counts()[:3] == [0, 0, 0], "the queue is empty")
        self.assertEqual(self.counts(), [0, 0, 0, 0], bot.output())
        self.catch_up()

    def counts(self):
        """The numbers of waiting, running, delayed and failed jobs."""
        token = {"Authorization": f"Bearer {self.environment['STARLING_TOKEN']}"}
        counts = self.server().request("POST", "/v1/queues/mentions/counts", {}, token).json()
        return [counts[state] for state in ("waiting", "running", "delayed", "failed")]

    def catch_up(self):
        self.api("bot", "GET", "v1/timelines/home?limit=1&consistency=linearizable")

    def answers(self, mention):
        return self.api("bot", "GET", f"v1/statuses/{mention['id']}/context")["descendants"]

    def readers(self, post):
        statuses = {name: self.request(name, "GET", f"v1/statuses/{post['id']}").status for name in (*MEMBERS, "visitor")}
        self.assertLessEqual({*statuses.values()}, {200, 404})
        return {name for name, status in statuses.items() if status == 200}

    def mention_in_each_audience(self):
        return {name: self.mention(text, **fields) for name, (text, fields, _) in AUDIENCES.items()}

    def check_answers(self, mentions):
        for name, mention in mentions.items():
            with self.subTest(name):
                answers = self.answers(mention)
                self.assertEqual([answer["message"] for answer in answers], ["@ada 2 words"])
                self.assertEqual(self.readers(answers[0]), AUDIENCES[name][2])
                self.assertLessEqual(self.readers(answers[0]), self.readers(mention))
                if name not in ("followers", "group without the bot"):
                    self.assertEqual(audience(answers[0]), audience(mention))

    def test_each_audience_gets_one_answer_although_a_worker_and_a_server_die_after_a_post(self):
        self.cluster.operate("admin", "access", "open")
        mentions = self.mention_in_each_audience()
        # As if the next worker came more than an hour later.
        self.forgets_keys = True
        started = threading.Event()
        self.accidents.append(lambda _: started.wait() and first.kill())
        first = self.start_bot("-c", WITH_SHORT_SESSION)
        started.set()
        wait_until(lambda: first.poll() is not None, "the first bot is killed")
        self.assertEqual(self.accidents, [], first.output())

        self.forgets_keys = False
        self.accidents.append(lambda server: server.kill())
        second = self.start_bot()
        second.wait_until(lambda: any(server.has_ended() for server in self.cluster.servers.values()), "a server is killed")
        # A command waits for the next leader, and a request to the API does not.
        self.command("tuple", "write", "leader", "[1]")
        self.wait_for_all_answers(second)
        self.check_answers(mentions)

    def test_two_bots_answer_more_than_a_page_once_and_skip_bots_notices_and_deleted_posts(self):
        self.cluster.operate("admin", "access", "members")
        deleted = self.mention()
        self.api("ada", "DELETE", f"v1/statuses/{deleted['id']}")
        self.command("queue", "add", "mentions", deleted["id"])
        by_bot = self.mention(by="robot")
        self.assertIn("added_to_group", [news.get("reason") for news in self.api("bot", "GET", "v1/notifications?types[]=mention")])
        mentions = self.mention_in_each_audience()
        many = [self.mention(f"@bot {number}") for number in range(40)]
        bots = [self.start_bot(), self.start_bot()]
        self.wait_for_all_answers(bots[0])
        self.check_answers(mentions)
        self.assertEqual([len(self.answers(mention)) for mention in many], [1] * 40)
        self.assertEqual(self.answers(by_bot), [])
        # The job of a notice would find no post, either.
        self.assertEqual(self.command("tuple", "count", "mentions results", '[null,"deleted"]'), "1\n")
        self.assertTrue(self.api("bot", "GET", "v1/accounts/verify_credentials")["bot"])
        self.assertEqual([bot.poll() for bot in bots], [None, None])


class TutorialTests(unittest.TestCase):
    def test_the_tutorial_has_the_same_program(self):
        self.assertIn(f"cat > bot.py <<'END'\n{BOT.read_text()}END\n", (ROOT / "docs/tutorials/programmer.md").read_text())
