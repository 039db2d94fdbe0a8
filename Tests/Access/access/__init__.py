"""Kills a server while it ends somebody's access, and then tries every way in: see ../README.md."""
