"""Runs the functions of jobs in processes, which a time limit or a cancellation can always end.

The worker holds the jobs, and has a `pool` of places. Each place has a `keeper`, which starts and kills its `runner`.
"""
