"""Signs in at real servers by mail and through an OpenID provider: see README.md."""
