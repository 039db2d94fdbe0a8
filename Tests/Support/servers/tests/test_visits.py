import json
import tempfile
import unittest
from pathlib import Path

from servers import Failed, Response
from servers.browser import Browser, Refused
from servers.instances import Delivery, Instances, actor_id, digest, is_signed
from servers.server import request

PAGE = b"""<form action="/search"><input name="q"></form>
<form
  action="/posts">
  <input type="hidden" name="token" value="a&amp;b"><input type="checkbox" name="pin" value="yes">
  <select name="to"><option>all</option><option selected>few</option></select><textarea name="text"></textarea>
  <button name="when" value="now">Post<span class="unseen"> it</span></button><button formaction="/drafts">Keep</button>
</form>"""


class BrowserTests(unittest.TestCase):
    def setUp(self) -> None:
        self.responses: list[Response] = []
        self.browser = Browser(self.respond)
        self.browser.open("/")

    def respond(self, _method: str, path: str, body: bytes | None, headers: dict[str, str]) -> Response:
        self.last = path, body, headers.get("Cookie")
        return self.responses.pop() if self.responses else Response(200, PAGE)

    def test_a_button_sends_the_values_of_its_form(self) -> None:
        self.browser.press("Post", text="hi")
        self.assertEqual(self.last, ("/posts", b"token=a%26b&to=few&text=hi&when=now", None))
        self.browser.press("Keep")
        self.assertEqual(self.last, ("/drafts", b"token=a%26b&to=few&text=", None))

    def test_nobody_types_into_a_hidden_field(self) -> None:
        with self.assertRaisesRegex(Failed, r"no control for \['token'\]"):
            self.browser.fill_in("/", "/posts", text="hi", token="x")

    def test_a_redirect_sets_or_removes_a_cookie(self) -> None:
        for seconds, cookie in ((60, "session=1"), (0, None)):
            self.responses.append(redirect := Response(303))
            redirect.headers["Location"] = "https://blog.example/home?a=1#main"
            redirect.headers["Set-Cookie"] = f"session=1; Max-Age={seconds}"
            self.browser.open("/login")
            self.assertEqual(self.last, ("/home?a=1", None, cookie))

    def test_a_refusal_has_the_reason_from_the_page(self) -> None:
        self.responses.append(Response(422, b'<div id="problems"><p>Too long</p></div>'))
        with self.assertRaisesRegex(Refused, "^Too long$"):
            self.browser.submit("/posts")


class InstanceTests(unittest.TestCase):
    def setUp(self) -> None:
        key = Path(self.enterContext(tempfile.TemporaryDirectory()), "key.pem")
        self.mock = self.enterContext(Instances(key, ["b.example"], people=["cy@c.example"]))
        self.url = f"http://127.0.0.1:{self.mock.server_port}"

    def test_a_host_of_listed_people_has_no_others(self) -> None:
        for user, host, status in (("any", "b.example", 200), ("cy", "c.example", 200), ("any", "c.example", 404)):
            for path in (f"/.well-known/webfinger?resource=acct:{user}@{host}", f"/users/{user}"):
                self.assertEqual(request(self.url, "GET", path, None, {"Host": host}).status, status, path)

    def test_a_signature_covers_the_path_and_the_body(self) -> None:
        body = json.dumps({"type": "Like"}).encode()
        delivery = Delivery("b.example", "/inbox", self.mock.signed(actor_id("cy@c.example"), "post /inbox", digest=digest(body)), body)
        variants = delivery, delivery._replace(path="/other"), delivery._replace(body=b"{}")
        self.assertEqual([is_signed(each, self.mock.public_key) for each in variants], [True, False, False])
