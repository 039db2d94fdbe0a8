"""The invariants of a server's files. Responses do not show these losses, because peers repair them, or nobody needs a backup yet."""

import dataclasses
import re
import shutil

from cluster import Cluster
from community import Community
from model import Floor, Violation
from readers import Readers
from restoring import awaits_admin, restore_by_command
from server_process import Server
from servers import Failed


def check_state_without_peers(server: Server) -> None:
    """A stopped server's snapshot and tuple file must be complete."""
    if server.is_damaged or not any(server.data.glob("snapshot-*[0-9a-f]")):
        return
    folder = server.data.with_suffix(".copy")
    # A full snapshot would hide a lost tuple file. The mark of a tuple file only asks the next start to check it.
    shutil.copytree(server.data, folder / "data", ignore=shutil.ignore_patterns("backups", "full-snapshot-*", "tuples-*.damaged"))
    try:
        server.plain.program.must("operator", "snapshot", "save", folder / "data", "--out", folder / "state.snapshot")
    except Failed as problem:
        raise Violation(f"the data of {server.name} is incomplete without its peers: {problem}") from None
    shutil.rmtree(folder)


def check_nothing_discarded(server: Server, community: Community) -> None:
    """No fault damages the log, a snapshot or a picture, so a server has no reason to give one up."""
    operations = server.disk.operations()
    if aside := [operation.split()[1] for operation in operations if re.fullmatch(r"rename (segment|snapshot)-.*damaged", operation)]:
        server.watch.report(f"{server.name} set sound files aside, such as {min(aside)}")
    if "rename repair" in operations:
        server.watch.report(f"{server.name} gave up its vote, although its log is sound")
    for post, picture in list(community.pictures.items()):
        if f"remove blobs/{picture.sha256[:2]}/{picture.sha256}" in operations and community.model.is_settled(post):
            server.watch.report(f"{server.name} deleted the picture of {post}")


def check_backups(cluster: Cluster, server: Server, community: Community, floor: Floor) -> None:
    """Each kept backup must become a site that has all changes up to the floor, and the pictures of the posts that it shows."""
    if not (backups := sorted(server.data.glob("backups/*.snapshot"))):
        raise Violation(f"{server.name} has no backup left")
    for backup in backups:
        restored = Cluster(cluster.build, cluster.folder / backup.stem, 1, cluster.host, cluster.watch, cluster.port + 10)
        places = ["--data", "a", "--plan", "plan/a.plan.json", "--former", str(server.data)]
        restored.plain.program.must("operator", "snapshot", "restore", backup, *places)
        # A restore combines the backup with later deletions, so the site stands at no single position.
        known = dataclasses.replace(community, floors={"a": floor}, ids={})
        readers = Readers(known, cluster.watch, is_restored=True)
        with restored:
            try:
                readers.read_everything(restored.servers[0])
            except Violation as violation:
                raise Violation(f"after a restore of {backup.name}: {violation}") from None


def check_copied_log(cluster: Cluster, server: Server, community: Community) -> None:
    """The server's folder of backups must become a site that opens by itself, and has all acknowledged changes and their pictures."""
    restored = Cluster(cluster.build, cluster.folder / "replayed", 1, cluster.host, cluster.watch, cluster.port + 10)
    restore_by_command(restored, server.data / "backups")
    readers = Readers(dataclasses.replace(community, floors={}), cluster.watch)
    with restored:
        if awaits_admin(restored.servers[0], community):
            raise Violation(f"after a replay of the log that {server.name} copied, the site stays closed")
        readers.read_everything(restored.servers[0])
