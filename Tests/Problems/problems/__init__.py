"""Causes each kind of problem on real servers: see README.md."""
