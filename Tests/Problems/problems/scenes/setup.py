"""Servers with the wrong data or the wrong release."""

from servers import Server

from ..alarms import Alarm, Alarms
from ..scene import scene
from ..site import Site


@scene("upgrade-unfinished")
def unfinished_upgrade(site: Site, alarms: Alarms) -> None:
    """The microblog is closed meanwhile, so only the log is told."""
    site.own_options["c"] = ["--feature-level", "12"]
    alarms.all.append(Alarm("upgrade-unfinished"))
    site.start(*site.servers)
    site.cluster.wait()
    alarms.expect_listed()
    alarms.expect_told(channels=["log"], logs="ab")
    with alarms.repair(channels=["log"]):
        del site.own_options["c"]
        site.restart("c")


@scene("two-sites", lapse=10)
def two_sites(site: Site, alarms: Alarms) -> None:
    """A listed server starts with the volume of another cluster."""
    secret, server = site.folder / "secret", site.servers["c"]
    secret.write_text("a secret of more than thirty-two characters")
    entries = {name: f"{name}=127.0.0.1:{each.peer_port}" for name, each in site.servers.items()}
    stray = Server(site.program, site.folder, "c", server.host, server.peer_port)
    with stray.start("--cluster-servers", entries["c"], "--cluster-secret-file", secret, "--segment-mebibytes", "1"):
        stray.wait_until_ready()
    for each in site.servers.values():
        each.plan = None
    site.options += ["--cluster-servers", ",".join(entries.values()), "--cluster-secret-file", secret]
    site.cluster.client_file = site.servers["a"].data / "client.json"
    site.cluster.operator_file = site.servers["a"].data / "plan.json"
    site.open()
    site.make_leader("a")

    def swap_volumes() -> None:
        site.cluster.stop("c")
        server.data, stray.data = stray.data, server.data
        site.start("c")

    with alarms.fault("two-sites", "c", logs="ab"):
        swap_volumes()
    with alarms.repair():
        swap_volumes()
