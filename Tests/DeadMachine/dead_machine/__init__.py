"""Measures how long clients need to get past a dead machine."""
