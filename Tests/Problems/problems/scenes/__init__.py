"""Importing a module adds its scenes to `SCENES`."""

from . import backups, calm, certificates, disks, links, mail, name, outages, pictures, setup, upgrade

__all__ = ["backups", "calm", "certificates", "disks", "links", "mail", "name", "outages", "pictures", "setup", "upgrade"]
