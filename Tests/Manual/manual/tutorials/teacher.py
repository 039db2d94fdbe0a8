"""Step 4 of the teacher's tutorial: types the commands of its table, and checks what the class should see."""

import re

from servers.browser import Browser

from . import steps
from .demo import Demo, wait


def follow():
    rows = [re.findall(r"`([^`]+)`", cell) for cell in re.findall(r"^\| (`.*?) \|", steps("teacher")[4], re.MULTILINE)]
    with Demo() as demo:
        # As the tutorial says, the leader takes the part of a.
        a = demo.leader("abc")
        b, c = (server for server in "abc" if server != a)

        def type_row():
            for command in rows.pop(0):
                demo.type(re.sub(r"\b[abc]$", lambda name: {"a": a, "b": b, "c": c}[name[0]], command))

        def shows(server, path, text):
            wait(f"{text!r} on {path} of {server}", lambda: text in Browser.showing(demo.url(server) + path).page.text)

        def post(server, message):
            Browser.showing(demo.url(server)).press("Post", message=message)
            shows(server, "/", message)

        term = demo.status(a)["term"]
        type_row()
        leader = demo.leader((b, c))
        wait("a new term", lambda: demo.status(leader)["term"] > term)
        post(b, "While a is cut off")
        wait("b to have the longer log", lambda: demo.status(a)["last_index"] < demo.status(b)["last_index"])
        shows(a, "/cluster", "Too few servers")
        shows(b, "/cluster", "Does not answer")
        browser = Browser.showing(demo.url(b) + "/cluster")
        browser.expect("Last index")
        browser.press("Figures")
        browser.expect("Term")

        type_row()
        shows(a, "/", "While a is cut off")
        wait("a to learn the term", lambda: demo.status(a)["term"] > term)

        type_row()
        shows(a, "/cluster", "Does not answer")
        demo.leader((a, c))
        post(a, "While b is frozen")

        type_row()
        shows(a, "/cluster", "Too few servers")
        shows(a, "/", "While b is frozen")

        type_row()
        shows(a, "/cluster", "Healthy")
        for message in ("While a is cut off", "While b is frozen"):
            shows(c, "/", message)
        assert not rows, f"this test does not type {rows}"
