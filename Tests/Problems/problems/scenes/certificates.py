"""Certificates that have expired or soon will, and a wrong clock."""

from servers.instances import openssl

from ..alarms import Alarms
from ..machine import SITE_NAME
from ..readiness import staying_ready
from ..scene import scene
from ..site import Site
from .backups import DAY


def make_web_certificate(site: Site, name: str, days: int) -> None:
    """A renewal keeps the key."""
    key, certificate = site.folder / "web.key", site.folder / f"{name}.pem"
    if not key.exists():
        openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256", "-out", key)
    names = ["-subj", "/CN=site", "-addext", f"subjectAltName=IP:127.0.0.1,DNS:{SITE_NAME}"]
    openssl("req", "-x509", "-key", key, *names, "-days", str(days), "-out", certificate.with_suffix(".new"))
    certificate.with_suffix(".new").replace(certificate)
    site.own_options[name] = ["--web-certificate", certificate, "--web-certificate-key", key]


@scene("certificate")
def web_certificate(site: Site, alarms: Alarms) -> None:
    site.scheme = "https"
    for name in site.servers:
        make_web_certificate(site, name, 5 if name == "c" else 90)
    site.open()
    with alarms.fault("certificate", "c"):
        site.move_clocks(6 * DAY)
    with alarms.repair():
        make_web_certificate(site, "c", 90)


@scene("certificate")
def peer_certificate(site: Site, alarms: Alarms) -> None:
    site.cluster.make_certificates()
    site.open("--transport", "http")
    renewal = ["cert", "node", "--authority", str(site.cluster.plan), "--plan", str(site.servers["c"].plan)]
    with staying_ready(site), alarms.fault("certificate", "c"):
        site.program.must(*renewal, "--days", "1")
    with alarms.repair():
        site.program.must(*renewal)


@scene("clock")
def wrong_clock(site: Site, alarms: Alarms) -> None:
    """The leader's clock is two days ahead. That must cause no early news, and no reminder when it is corrected."""
    site.open()
    site.make_leader("c")
    with staying_ready(site), alarms.fault("clock", "c"):
        site.machines["c"].seconds_ahead.set(2 * DAY)
    with alarms.repair():
        site.machines["c"].seconds_ahead.set(0)
