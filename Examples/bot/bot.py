"""Answers each mention once, with its number of words. Usage: BOT_KEY=… bot.py URL…"""

import json
import os
import sys
import time
from collections import deque
from http.client import HTTPException
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import starling

servers = deque(sys.argv[1:])


def api(method: str, path: str, once: str = "", **fields: object) -> Any:
    """Tries one server after another, until one responds."""
    headers = {"Authorization": f"Bearer {os.environ['BOT_KEY']}", "Content-Type": "application/json", "Idempotency-Key": once}
    body = json.dumps(fields).encode() if fields else None
    while True:
        try:
            with urlopen(Request(f"{servers[0]}/api/v1/{path}", body, headers, method=method), timeout=10) as response:
                return json.load(response)
        except (OSError, HTTPException) as error:
            if isinstance(error, HTTPError) and error.code < 500 and error.code != 429:
                raise starling.PermanentError(error.read().decode()) from None
            print(servers[0], error, file=sys.stderr)
            servers.rotate()
            time.sleep(1)


def answer(id: str) -> str:
    api("GET", "timelines/home?limit=1&consistency=linearizable")  # makes this server catch up
    if not (found := api("GET", f"statuses?id[]={id}")):
        return "deleted"
    post, replies = found[0], api("GET", f"statuses/{id}/context")["descendants"]
    if any(reply["in_reply_to_id"] == id and reply["account"]["id"] == me for reply in replies):
        return "answered before"
    # The bot's followers are not the author's, so a post for followers gets a direct answer.
    visibility = "direct" if post["visibility"] == "private" and "group" not in post else post["visibility"]
    text = f"@{post['account']['acct']} {len(post['message'].split())} words"
    api("POST", "statuses", f"answer-{id}", status=text, in_reply_to_id=id, visibility=visibility, local_only=post["local_only"])
    return "answered"


me = api("PATCH", "accounts/update_credentials", bot=True)["id"]
print("waiting for mentions", flush=True)
with starling.connect(timeout=600) as client:
    queue, memory = client.queue("mentions"), client.space("bot")
    while True:
        _, seen = memory.read("seen", str) or ("seen", "0")
        for news in reversed(api("GET", f"notifications?types[]=mention&min_id={seen}")):
            if not news["account"]["bot"] and "reason" not in news:  # notices and reminders have a reason
                queue.add(news["status"]["id"], unique=news["status"]["id"])
            memory.put("seen", news["id"], instead_of=("seen", str))
        queue.work(answer, timeout=3, attempts=100, limit=600)
        servers.rotate()  # a server that is cut off has no news
