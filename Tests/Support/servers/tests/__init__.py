"""Tests of the package. They need no built program."""
