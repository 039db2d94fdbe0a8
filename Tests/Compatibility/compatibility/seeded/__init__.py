"""Compares what two releases make of the same log of seeded operations."""
