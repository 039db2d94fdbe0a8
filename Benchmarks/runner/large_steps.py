"""The transactions of script/bench large. They have the shares of mix_steps, but are written as text, which takes a tenth of the time."""

import functools
import json
import random
from collections.abc import Iterable, Sequence

import mix_content
from mix_steps import ELSEWHERE_TEXT, RICH_SHARES, SHARES, TEXT, count, text

PEOPLE = 2000
# The posts of one transaction, which may have 1,000 steps.
BLOCK = 200
# Posts differ in their first word, and otherwise repeat one of so many texts.
TEXTS = 4096
DETAILS = '"application":"Starling","language":"en"'


def write(space: str, fields: str) -> str:
    return f'{{"write":{{"space":"{space}","tuple":[{fields}]}}}}'


def statement(steps: Iterable[str]) -> bytes:
    return f'{{"alternatives":[{{"steps":[{",".join(steps)}]}}]}}'.encode()


@functools.cache
def texts() -> list[str]:
    source = random.Random(0)
    return [text(source, 0, TEXT + 2)[2:] for _ in range(TEXTS)]


@functools.cache
def remote_posts() -> list[tuple[str, bool]]:
    """The fields of some posts, with NUMBER for what differs between them, and whether each was edited."""
    source, posts = random.Random(0), []
    for kind in range(TEXTS):
        host, features = f"b{kind % 1000}.example", mix_content.remote_features(source)
        message, details = mix_content.remote_content("NUMBER " + text(source, kind, ELSEWHERE_TEXT - 7), host, kind, features)
        details |= {"language": "en", "uri": f"https://{host}/users/bea/statuses/NUMBER", "url": f"https://{host}/@bea/NUMBER"}
        posts.append((json.dumps([f"bea@{host}", "general", message, 0, {"map": details}])[1:-1], "edit" in features))
    return posts


def accounts() -> list[str]:
    return [write("accounts", f'"user{n}","user{n}","user","active",{{"map":{{}}}}') for n in range(PEOPLE)]


def follows(name: str, number: int) -> list[str]:
    others = random.Random(name).sample(range(PEOPLE), number + 1)
    return [write("relations", f'"follow","{name}","user{other}"') for other in others if f"user{other}" != name][:number]


def authors(first: int) -> list[int]:
    return random.Random(first).choices(range(PEOPLE), k=BLOCK)


def pictured(first: int) -> list[int]:
    """The numbers of a block's posts that have a picture."""
    return [number for number in range(first, first + BLOCK) if count(RICH_SHARES["picture"], number)]


def pictures(first: int) -> list[str]:
    names = authors(first)
    return [write("media", json.dumps(mix_content.picture_record(f"user{names[n - first]}", n))[1:-1]) for n in pictured(first)]


def local_block(first: int, picture_ids: Sequence[int]) -> list[str]:
    """Posts, and all that belongs to them. The first post gets the most replies."""
    source, names, pool = random.Random(-first - 1), authors(first), texts()
    images = dict(zip(pictured(first), picture_ids, strict=True))
    steps = [
        write("blog", f'"user{name}","general","{first + place:06x} {words[: TEXT - 7]}"')
        for place, (name, words) in enumerate(zip(names, source.choices(pool, k=BLOCK), strict=True))
    ]
    for place, name in enumerate(names):
        number, about = first + place, f'"user{name}",{{"id-of":{place + 1}}}'
        image = f',"images":[{json.dumps(mix_content.attachment(images[number]))}]' if number in images else ""
        details = f'{{"map":{{{DETAILS}{image}}}}}'
        if count(SHARES["details"], number):
            steps.append(write("relations", f'"details",{about},{details}'))
        if place and count(SHARES["reply"], number):
            other = source.randrange(place)
            steps.append(write("relations", f'"reply",{about},{{"id-of":{other + 1}}},"user{names[other]}"'))
        if count(RICH_SHARES["edit"], number):
            steps.append(write("relations", f'"edit",{about},"{pool[number % TEXTS]}",{details}'))
    for kind in ("favourite", "boost", "bookmark"):
        for pair in source.sample(range(BLOCK * PEOPLE), round(SHARES[kind] * BLOCK)):
            name, other = divmod(pair, BLOCK)
            mark = f'"{kind}","user{name}",{{"id-of":{other + 1}}}'
            steps.append(write("own", mark) if kind == "bookmark" else write("relations", f'{mark},"user{names[other]}"'))
    return steps


def remote_block(first: int) -> list[str]:
    """Posts from other servers that stay for good, because a local user likes each of them."""
    steps: list[str] = []
    for number, name in enumerate(authors(first), first):
        fields, is_edited = remote_posts()[number % TEXTS]
        author = fields.partition(",")[0]
        steps.append(write("limited", fields.replace("NUMBER", f"{number:06x}")))
        post = f'{{"id-of":{len(steps)}}}'
        steps.append(write("relations", f'"favourite","user{name}",{post},{author}'))
        if is_edited:
            steps.append(write("relations", f'"edit",{author},{post},"{texts()[number % TEXTS]}",{{"map":{{"language":"en"}}}}'))
    return steps
