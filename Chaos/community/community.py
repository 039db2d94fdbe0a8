"""What the members know about their site."""

import re
from dataclasses import dataclass, field

from model import AUTHORS, FOLLOWER, GROUP, Floor, Model, Post, Violation

PASSWORD = "a password for one test"
ADMIN = AUTHORS[0]
# Sessions, with their members. Only the phones sign out.
SESSIONS = {f"{name}'s laptop": name for name in (*AUTHORS, FOLLOWER)} | {f"{name}'s phone": name for name in AUTHORS}


def label(post: Post) -> str:
    return f"note {post.number} version "


def text(post: Post, version: int) -> str:
    """Texts are long, so that a few posts fill several pages of the tuple file."""
    mentions = [f"@{name}" for name in AUTHORS if name != post.author and post.visibility == "direct"]
    groups = [f"!{GROUP}"] if post.visibility == "group" else []
    return " ".join([*groups, f"{label(post)}{version}", *mentions, *["murmuration"] * 30])


@dataclass(frozen=True)
class Picture:
    id: str
    path: str
    sha256: str


@dataclass
class Community:
    model: Model = field(default_factory=Model)
    posts: list[Post] = field(default_factory=list)
    # Nobody changes these posts, so they stay in the tuple file.
    keepsakes: list[Post] = field(default_factory=list)
    ids: dict[Post, str] = field(default_factory=dict)
    pictures: dict[Post, Picture] = field(default_factory=dict)
    # The id of the group.
    group: str = ""
    # Ids by member, tokens by session, the admin's cookies by name, and floors by server.
    accounts: dict[str, str] = field(default_factory=dict)
    tokens: dict[str, str] = field(default_factory=dict)
    cookies: dict[str, str] = field(default_factory=dict)
    floors: dict[str, Floor] = field(default_factory=dict)

    def token(self, member: str) -> str:
        return self.tokens[f"{member}'s laptop"]

    def identify(self, content: str) -> tuple[Post, int]:
        """The post and the version that have this HTML."""
        words = re.sub("<[^>]*>", "", content).removeprefix(f"🔒 !{GROUP.lower()}")
        # Release 0.4.0 begins with the group's title, and keeps its name in the text.
        words = words.removeprefix(f"🔒 {GROUP}!{GROUP} ")
        if (found := re.match(r"note (\d+) version (\d+)", words)) and int(found[1]) < len(self.posts):
            post, version = self.posts[int(found[1])], int(found[2])
            if words == text(post, version).removeprefix(f"!{GROUP} "):
                return post, version
        raise Violation(f"nobody wrote this text: {words}")
