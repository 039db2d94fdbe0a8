"""Checks that a site with default settings shows nothing to outsiders: see README.md."""
