"""The pictures and rich remote posts of script/bench mix, in the form in which servers store them."""

import hashlib
import random
from typing import Any

# The share of remote posts that have each feature. These are assumptions, not statistics of a real site.
REMOTE_SHARES = {"mention": 0.4, "link": 0.3, "hashtags": 0.25, "bold": 0.1, "emoji": 0.1, "picture": 0.25, "edit": 0.05}
# The raw values of FormattedText.Kind.
LINK, MENTION, HASHTAG, BOLD = 0, 1, 2, 6
BLURHASH = "UBL_:rOpGG-oBUNG,qRj2so|=eE1w^n4S5NH"
DESCRIPTION = "A yellow bicycle leans against a stone bridge over a quiet river in the morning."
WIDTH, HEIGHT = 1600, 1200


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def picture_contents(post: int | None) -> tuple[str, str]:
    """The contents of the small and the full file of a post's picture. They are no images: script/bench pictures measures those."""
    return ("small", "full") if post is None else (f"small {post}", f"full {post}")


def picture_record(owner: str, post: int | None = None) -> list[Any]:
    """A local picture's tuple. Without a post, it names two files that all pictures share, and that do not exist.
    Servers keep asking each other for every missing file."""
    small_file, full_file = map(digest, picture_contents(post))
    small = {"blob": small_file, "bytes": 40_000, "width": 640, "height": 480}
    files = {"blob": full_file, "bytes": 400_000, "blurhash": BLURHASH, "small": {"map": small}}
    return [owner, "image/jpeg", DESCRIPTION, WIDTH, HEIGHT, {"map": files}]


def attachment(picture: int, **more: str) -> dict[str, Any]:
    return {"map": {"id": picture, "description": DESCRIPTION, "width": WIDTH, "height": HEIGHT, **more}}


def remote_features(source: random.Random) -> set[str]:
    return {feature for feature, share in REMOTE_SHARES.items() if source.random() < share}


def remote_content(words: str, host: str, number: int, features: set[str]) -> tuple[str, dict[str, Any]]:
    """A remote post's message, which is as long as `words`, and its details: see RemoteContent.swift."""
    message = ""
    details: dict[str, Any] = {"quotes": "public"}

    def add(kind: int, word: str, *target: str) -> None:
        nonlocal message
        details.setdefault("spans", []).append([kind, len(message), len(word), *target])
        message += word + " "

    if "mention" in features:
        actor = f"https://{host}/users/carl"
        add(MENTION, f"@carl@{host}", actor)
        details["mentions"] = [[actor, f"carl@{host}"]]
    if "link" in features:
        details["card"] = f"https://news.example/articles/{digest(str(number))[:30]}"
        add(LINK, details["card"])
    if "hashtags" in features:
        details["tags"] = [f"topic{number % 50}", f"place{number % 2000}"]
        for tag in details["tags"]:
            add(HASHTAG, f"#{tag}")
    if "bold" in features:
        add(BOLD, "good news")
    if "emoji" in features:
        message += ":wave: "
        details.setdefault("spans", [])
        details["emoji"] = [["wave", f"https://{host}/system/custom_emojis/images/original/{digest(host)[:28]}.png"]]
    if "picture" in features:
        url = f"https://{host}/system/media_attachments/files/original/{digest(str(number))[:40]}.jpg"
        details["images"] = [attachment((1 << 62) + number, url=url, blurhash=BLURHASH)]
    return (message + words)[: len(words)], details
