"""A seeded test of who reads a post: see ../README.md."""
