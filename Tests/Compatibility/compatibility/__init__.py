"""Records the behaviour of releases, and checks that later ones keep it."""
