"""Tests of the model and of the injected faults. They need no server."""
