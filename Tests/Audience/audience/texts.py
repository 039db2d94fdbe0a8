"""Draws a choice of readers, and one of the ways to write it down."""

import unicodedata
from dataclasses import dataclass
from random import Random

from .model import ADDRESSEES, FRIEND, GROUPS, LEFT_GROUP, OPEN_TOPIC, OWNERS_GROUP, READ_ONLY_TOPIC, TOPIC_READER, TOPICS, Choice

# A private topic is a group with a second kind of name.
AUDIENCES = ("public", "members", "group", "topic", "private", "direct", "conflict")
WRITABLE_TOPICS = sorted(TOPICS.keys() - {READ_ONLY_TOPIC})
WRITABLE_GROUPS = sorted(GROUPS.keys() - {LEFT_GROUP, OWNERS_GROUP})
FRAMES = ("{}", "({})", "{}, hello", "hello {}.", "hello\n{}", "“{}”", "🧵 {}!")
MARKDOWN_FRAMES = ("**{}**", "_thanks {} for this_", "~~{}~~", "\n\n> {}", "\n\n- {}", "*a* {} *b*")
# These look like the namesake's name, but mention nobody.
DECOYS = ("`@bob`", "mail@bob", "https://b.example/@bob", "https://b.example/?to=@bob", "@bob_nobody")
MARKDOWN_DECOYS = (r"\@bob", "[@bob](https://b.example/)", r"@bob\_nobody", "@bob&#95;nobody", "@bob**by**")


@dataclass
class Writing:
    """The input of a composer."""

    choice: Choice
    text: str
    is_markdown: bool = False
    # The topic's field or page, and the field "Send to".
    topic: str = ""
    to: str = ""
    # The author chooses a group in the menu of audiences, and not by its page.
    uses_menu: bool = False
    # The author does not touch the control for the visibility.
    keeps_default: bool = False
    parent: str = ""
    quoted: str = ""

    def __str__(self) -> str:
        notes = {"as Markdown": self.is_markdown, f"with the topic {self.topic}": self.topic, f"sent to {self.to}": self.to}
        notes["with the default visibility"] = self.keeps_default
        notes["from the menu"] = self.uses_menu
        return " ".join([repr(self.text), *(note for note, applies in notes.items() if applies)])


def spell(random: Random, sign: str, name: str, is_markdown: bool) -> str:
    """A mention, hashtag or group that a person reads as exactly this name."""
    name = random.choice([name, name, name.upper(), unicodedata.normalize("NFD", name) if sign != "@" else name])
    if not is_markdown:
        return random.choice(FRAMES).format(sign + name)
    escape = random.choice([lambda mark: mark, lambda mark: "\\" + mark, lambda mark: "\\" + mark, lambda mark: f"&#{ord(mark)};"])
    return random.choice(MARKDOWN_FRAMES).format(sign + "".join(escape(each) if each in "_-.&" else each for each in name))


def draw_choice(random: Random, audience: str) -> Choice:
    """`audience` is one of `AUDIENCES`, "group conflict", or the name of a private topic or group."""
    if audience in TOPICS | GROUPS:
        return Choice("public", topics=frozenset({audience}))
    named, local = frozenset(random.sample(ADDRESSEES, random.randint(1, 2))), frozenset({random.choice([FRIEND, TOPIC_READER])})
    topics = frozenset({random.choice(WRITABLE_TOPICS)})
    groups = frozenset({random.choice(WRITABLE_GROUPS)})
    listing = random.choice(["public", "public", "unlisted"])
    choices = {
        "public": [Choice(listing), Choice(listing, named=named)],
        "members": [Choice(listing, is_members_only=True), Choice(listing, named=local, is_members_only=True)],
        "direct": [Choice("direct", named=named)],
        "topic": [Choice(visibility, topics=topics) for visibility in ("public", "public", "unlisted", "private")],
        "group": [Choice(visibility, topics=groups) for visibility in ("public", "unlisted", "private")],
        "group conflict": [
            Choice("public", topics=frozenset(random.sample(WRITABLE_GROUPS, 2))),
            Choice("public", topics=groups | topics),
            Choice("public", topics=frozenset({LEFT_GROUP})),
            Choice(random.choice(["public", "private", "direct"]), named=named, topics=groups),
        ],
        "conflict": [
            Choice("public", topics=frozenset(random.sample(WRITABLE_TOPICS, 2))),
            Choice("public", topics=frozenset({READ_ONLY_TOPIC})),
            Choice(random.choice(["public", "direct"]), named=named, topics=topics),
            Choice(random.choice(["public", "unlisted", "private"]), named=named, is_members_only=True),
        ],
    }
    return random.choice(choices.get(audience) or [Choice(audience), Choice(audience, named=named)])


def draw_writing(random: Random, choice: Choice, marker: str, *, is_unusual: bool) -> Writing:
    writing = Writing(choice, "", is_markdown=is_unusual and random.random() < 0.7)
    hashtags = random.sample(sorted(choice.topics), len(choice.topics))
    if hashtags and hashtags[-1] in GROUPS:
        if not is_unusual and hashtags[-1] != LEFT_GROUP and choice.visibility != "direct" and random.random() < 0.5:
            writing.topic, writing.uses_menu = hashtags.pop(), random.random() < 0.5
    elif hashtags and not is_unusual and (random.random() < 0.5 or not hashtags[-1].isidentifier()):
        writing.topic = hashtags.pop()
    elif hashtags and is_unusual and random.random() < 0.15:
        writing.topic = OPEN_TOPIC
    references = [("@", name) for name in sorted(choice.named)] + [
        ("!", topic[1:]) if topic in GROUPS else ("#", topic) for topic in hashtags
    ]
    words = [spell(random, sign, name, writing.is_markdown) if is_unusual else sign + name for sign, name in references]
    if is_unusual:
        words.append(random.choice(DECOYS + MARKDOWN_DECOYS * writing.is_markdown))
    if random.random() < 0.3:
        words.append(f"#{OPEN_TOPIC}")
    writing.text = " and ".join([marker, *random.sample(words, len(words))])
    return writing
