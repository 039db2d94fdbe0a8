"""Somebody uses Starling with `toot`, a Mastodon client for the terminal: old versions and new ones.

usage: toot_cli.py SETUP_SECRET URL PROGRAM
"""

import json
import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

from people import Person
from support import SERVERS_DIE, note_retry

secret, base, program = sys.argv[1:4]
host = re.sub("https?://", "", base)
home = tempfile.mkdtemp()
environment = os.environ | {
    "HOME": home,
    "XDG_CONFIG_HOME": home + "/config",
    "PYTHONUNBUFFERED": "1",
    "NO_COLOR": "1",
    "COLUMNS": "200",
    "BROWSER": "true",
}


def toot(*arguments, check=True):
    # A server may die beneath a request, and then people try again.
    for _ in range(10):
        done = subprocess.run([program, *arguments], env=environment, capture_output=True, text=True, timeout=60, input="")
        output = re.sub(r"\x1b\[[0-9;]*m", "", done.stdout + done.stderr)
        if done.returncode == 0 or not SERVERS_DIE or not re.search("50[234]|Bad Gateway", output):
            break
        note_retry(f"toot {arguments[0]}")
    assert done.returncode == 0 or not check, (arguments, done.returncode, output)
    return output


alice, bob = Person(base, "alice"), Person(base, "bob")
alice.set_up(secret)
bob.sign_up(alice.invite())
is_old = "--disable-https" in toot("login", "--help", check=False)
clear = ["--disable-https"] if base.startswith("http:") else []

# Sign-in by a browser, as toot wants it.
place = ["-i", host, *clear] if is_old else ["-i", base]
login = subprocess.Popen(
    [program, "login", *place], env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
)
address = None
while not address:
    line = login.stdout.readline()
    assert line, "toot ended without an address"
    address = re.search(r"http\S+/oauth/authorize\S*", line)
login.stdin.write(f"n\n{alice.authorize(address.group(0))}\n")
login.stdin.flush()
output = login.communicate(timeout=60)[0]
assert login.returncode == 0 and "ogged in" in output, output

assert "alice" in toot("whoami")
posted = toot("post", "Hello from the terminal #toot")
id = re.search(r"/@alice/(\d+)", posted).group(1)
once = ["--once"] if is_old else []
assert "Hello from the terminal" in toot("timeline", *once)
assert "Hello from the terminal" in toot("timeline", "--public", *once)
assert "Hello from the terminal" in toot("timeline", "--tag", "toot", *once)
assert "Hello from the terminal" in toot("thread", id)
toot("follow", "bob")
assert "bob" in toot("following", "alice") if not is_old else toot("following", "alice")
for command in ["favourite", "bookmark", "reblog"]:
    toot(command, id)
assert "alice" in toot("reblogged_by", id)
assert "bob" in toot("search", "bob")
toot("notifications")
picture = home + "/dot.gif"
Path(picture).write_bytes(b"GIF89a\1\0\1\0\x80\0\0\0\0\0\xff\xff\xff!\xf9\4\0\0\0\0\0,\0\0\0\0\1\0\1\0\0\2\2D\1\0;")
toot("post", "A dot", "--media", picture, "--description", "a dot")
toot("delete", id)
assert "Hello from the terminal" not in toot("timeline", *once)
toot("unfollow", "bob")


def arrange():
    """Tests the commands that only newer versions have."""
    asked = json.loads(toot("post", "Tea?", "--poll-option", "yes", "--poll-option", "no", "--json"))
    assert "yes" in toot("polls", "show", asked["poll"]["id"])
    toot("post", "Later", "--scheduled-in", "1 day")
    toot("post", "@bob psst", "--visibility", "direct")
    toot("pin", asked["id"])
    assert json.loads(toot("status", asked["id"], "--json"))["pinned"]
    toot("unpin", asked["id"])
    for command in ["bookmark", "favourite", "reblog", "unbookmark", "unfavourite", "unreblog"]:
        toot(command, asked["id"])
    toot("follow", "bob")
    toot("lists", "create", "friends")
    toot("lists", "add", "friends", "bob")
    assert "bob" in toot("lists", "accounts", "friends") and "friends" in toot("lists", "list")
    toot("lists", "remove", "friends", "bob")
    toot("lists", "delete", "friends")
    toot("tags", "follow", "tea")
    toot("tags", "feature", "tea")
    assert "tea" in toot("tags", "followed") and "tea" in toot("tags", "featured")
    toot("tags", "unfeature", "tea")
    toot("tags", "unfollow", "tea")
    toot("mute", "bob")
    assert "bob" in toot("muted")
    toot("unmute", "bob")
    toot("update-account", "--display-name", "Alice in the terminal")
    assert "Alice in the terminal" in toot("whois", "alice")
    assert host in toot("instance")
    toot("block", "bob")
    assert "bob" in toot("blocked")


if not is_old:
    arrange()
print("all is well with", toot("--version", check=False).strip().splitlines()[-1][:40] if not is_old else "toot, an old one")
