"""Stories about exact names, and about the rules of groups."""

from collections.abc import Callable
from contextlib import suppress
from functools import partial

from servers.browser import Refused

from .clients import App, Pages
from .model import AUTHOR, FRIEND, NAMESAKE, OWNERS_GROUP, Choice
from .story import Story
from .texts import WRITABLE_TOPICS, Writing

GROUP = "!book-club"
FRAMES = ("!{name} {text}", "! {name} {text}", "@{name} {text}", "{text} !{name}", "{text} (!{name}) please")
# A phone has moved the space, or the sign is wrong. These choose no group, and must not be published either.
MISPLACED = ("{}!book-club", "{}! Book-club", "{} ! book-club", "{} @book-club", "{} 🎶!book-club please")
MISSPELT = ("!bok-club {}", "! bookclb {}", "{} !buk-klub", "{} !book and", "!book-club-news {}")
ONLY_TEXT = "{} `!book-club` !book-club@b.example https://b.example/s!book-club Hello! Board games tonight"


def by_name(frame: str, story: Story) -> None:
    group = story.random.choice([GROUP, "!board", "board_only"])
    post, writing = story.draw(group)
    name = group.removeprefix("!")
    writing.topic, writing.text = "", frame.format(name=name.capitalize() if story.toss() else name, text=post.marker)
    with story.step("name a group", post, f"with an app: {writing.text!r}"):
        App(story.people[AUTHOR]).post(writing)


def misspelt(story: Story) -> None:
    for frame in MISSPELT + MISPLACED:
        text = frame.format(story.draw(GROUP)[0].marker)
        with story.refusal(f"an app posts {text!r}"):
            App(story.people[AUTHOR]).send(status=text, visibility="public")


def only_text(story: Story) -> None:
    post = story.ledger.new_post(Choice("public"), story.log)
    writing = Writing(post.choice, ONLY_TEXT.format(post.marker))
    with story.step("write", post, f"with an app: {writing}"):
        App(story.people[AUTHOR]).post(writing)


def message_for_nobody(story: Story) -> None:
    for text in (f"@{NAMESAKE}-can you come", f"@{FRIEND} @nobody hello", f"{GROUP} hello"):
        client = story.client(AUTHOR)
        with story.refusal(f"a message with {client.name}: {text!r}"):
            client.post(Writing(Choice("direct"), text))


def followers_in_prose(story: Story) -> None:
    for frame in ("{} !Everybody was drunk", "{}\n!Everybody was drunk"):
        text = frame.format(story.ledger.new_post(Choice("private"), story.log).marker)
        with story.refusal(f"an app posts {text!r} for followers"):
            App(story.people[AUTHOR]).send(status=text, visibility="private")


def home_without_follows(story: Story) -> None:
    post = story.write("members")
    if post.marker not in story.people[NAMESAKE].get("/api/v1/timelines/home?limit=1").text:
        story.log.faults.append(f"LOST: {post.marker} is not on the Home of {NAMESAKE}")


def reply_to_owner(story: Story) -> None:
    """Where only owners post, a reply is a message."""
    parent = story.write(OWNERS_GROUP)
    for client in (Pages(story.people[FRIEND]), App(story.people[FRIEND])):
        post = story.ledger.new_post(Choice("direct", FRIEND, frozenset({AUTHOR})), story.log)
        with story.step("reply", post, f"with {client.name}"):
            client.post(Writing(Choice("private"), post.marker, parent=parent.id, keeps_default=isinstance(client, Pages)))


def decoy(story: Story) -> None:
    """An ordinary member founds groups with names that the author may type, and adds the author."""
    founder = story.people[NAMESAKE]
    for title in ("Book", "Book Club"):
        path = "/api/starling/groups/" + founder.api("POST", "/api/starling/groups", title=title)["id"]
        founder.api("POST", f"{path}/members", names=[AUTHOR])
        post = story.draw(GROUP)[0]
        text = f"!{title.replace(' ', '-')} {post.marker}"
        story.log.steps.append(f"{NAMESAKE} adds {AUTHOR} to a new group {title}, and her app posts {text!r}")
        with suppress(Refused):
            App(story.people[AUTHOR]).send(status=text)
            story.ask_readers(post)


def open_topic(story: Story) -> None:
    topic = story.random.choice(WRITABLE_TOPICS)
    post = story.write(topic)
    form = story.community.admin.form("/admin/topics", "/admin/topics")
    with story.refusal(f"an admin opens {topic}"):
        story.community.admin.submit(form, topic=topic, reading="all", posting="all")
    story.ask_readers(post)


# The last two change the site, so no other story may follow them.
STORIES: tuple[Callable[[Story], None], ...] = (
    *(partial(by_name, frame) for frame in FRAMES),
    *(misspelt, only_text, message_for_nobody, followers_in_prose, home_without_follows, reply_to_owner, decoy, open_topic),
)
