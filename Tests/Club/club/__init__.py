"""A seeded test of who hears a club's news: see README.md."""
