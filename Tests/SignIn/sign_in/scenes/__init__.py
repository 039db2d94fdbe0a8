"""Importing a module adds its scenes to `SCENES`."""

from . import journeys, leavers, mail, provider, traps

__all__ = ["journeys", "leavers", "mail", "provider", "traps"]
