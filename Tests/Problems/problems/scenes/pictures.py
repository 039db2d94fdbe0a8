"""Picture files that are missing, and a bucket that refuses them."""

from contextlib import suppress
from pathlib import Path

from disk import Effect
from servers import Failed, wait_until
from servers.bucket import MockBucket

from ..actions import post_picture
from ..alarms import Alarms
from ..scene import scene
from ..site import Site


def picture_files(site: Site) -> list[Path]:
    return [file for server in site.servers.values() for file in server.data.glob("blobs/??/*[0-9a-f]")]


def look_at(site: Site, addresses: list[str]) -> None:
    """A server finds out that a file is gone, or is back, when somebody asks for it."""
    for server in site.servers.values():
        for address in addresses:
            server.request("GET", address, headers=site.admin.authorization)


@scene("files-lost")
def lost_files(site: Site, alarms: Alarms) -> None:
    site.open()
    addresses = post_picture(site)
    count = site.metrics()["starling_blobs"]
    wait_until(lambda: len(picture_files(site)) == 3 * count > 0, "each server has the files")
    contents = {file: file.read_bytes() for file in picture_files(site)}
    with alarms.fault("files-lost"):
        for file in contents:
            file.unlink()
        look_at(site, addresses)
    with alarms.repair():
        for file, content in contents.items():
            file.write_bytes(content)
        look_at(site, addresses)


@scene("files-scarce", lapse=60)
def scarce_files(site: Site, alarms: Alarms) -> None:
    site.open()
    files = site.machines["c"].files
    with alarms.fault("files-scarce", "c"):
        files.arm("write blobs/*", 1, Effect.FAIL)
        addresses = post_picture(site)
    with alarms.repair():
        files.release()
        look_at(site, addresses)


@scene("object-store")
def refusing_bucket(site: Site, alarms: Alarms) -> None:
    bucket, key = site.enter_context(MockBucket()), site.folder / "bucket.key"
    key.write_text("club:made-up")
    site.open("--object-store", bucket.url, "--object-store-key-file", key)
    post_picture(site)
    with alarms.fault("object-store"):
        bucket.accepts_key = False
        with suppress(Failed):
            post_picture(site, colour=b"\0\0\xff")
    with alarms.repair():
        bucket.accepts_key = True
