"""Tests the promises of every client library."""
