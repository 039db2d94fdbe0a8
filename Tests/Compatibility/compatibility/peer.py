"""The hosts that a recorded cluster talks to: two ActivityPub servers, a relay, a blocklist and a push service."""

from servers.clock import Clock
from servers.instances import Document, Instances

from .cluster import Cluster

HOSTS = ("b.example", "c.example", "relay.example", "lists.example", "push.example")
# A cluster has a hundred ports, and its servers use only the first 43.
PORT_OFFSET = 20


class Peer(Instances):
    """Its key is stored beside the cluster's data, and it dates its requests by the cluster's clock."""

    def __init__(self, cluster: Cluster, clock: Clock) -> None:
        self.cluster, self.clock, self.site = cluster, clock, cluster.servers[cluster.names[0]]
        super().__init__(cluster.folder / "peer.pem", HOSTS, port=self.site.web_port + PORT_OFFSET, now=clock.now)

    def send(self, activity: Document) -> int:
        return self.deliver(self.site, activity).status
