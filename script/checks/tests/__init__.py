"""Tests of the pool behind script/test and script/verify."""
