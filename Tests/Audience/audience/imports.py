"""Exports the author's posts, and imports them into another account."""

import io
import zipfile
from random import Random

from servers.person import Person

from .community import Community
from .ledger import Ledger
from .model import AUTHOR
from .readers import pages_of


def export(author: Person, random: Random) -> tuple[str, bytes]:
    """One of the three files that an import reads, with its name."""
    name = random.choice(["starling.json", "archive.zip", "outbox.json"])
    content = author.get("/account/data" if name == "starling.json" else "/account/data?pictures=true").body
    return name, zipfile.ZipFile(io.BytesIO(content)).read(name) if name == "outbox.json" else content


def move(source: Community, target: Community, ledger: Ledger, random: Random) -> None:
    """The new account has the same followers, and no right in any private topic."""
    heir, (file, content) = target.join("heir"), export(source.people[AUTHOR], random)
    target.add_followers(heir)
    if random.random() < 0.5:
        form = heir.form("/account/your-data", "/account/data")
        form.files["file"] = content
        heir.submit(form)
    else:
        target.server.request("POST", f"/api/starling/data?name={file}", content, heir.authorization)
    kind = "import at the same site" if target is source else "import at a new site"
    # The copy of a post that has leaked would only repeat that fault.
    posts = [post for post in ledger.posts_in(source.people[AUTHOR].get("/account/data").body.decode()) if not post.log.faults]
    for name in sorted(target.people.keys() - {AUTHOR}):
        shown = "".join(pages_of(target.people[name], f"/api/v1/accounts/{heir.id}/statuses?limit=40"))
        for post in posts:
            if name in (post.choice.readers if target is source else post.choice.readers_at_new_site):
                ledger.count(kind, has_worked=post.marker in shown)
            elif post.marker in shown:
                post.log.faults.append(f"LEAK: {name} reads {post.marker} ({kind}, of {file})")
