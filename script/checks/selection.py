"""Decides which jobs of a plan run."""

import difflib
from collections import defaultdict

from job import Job, Kind
from result import State, result_of


def with_needs(chosen: list[Job], plan: list[Job]) -> list[Job]:
    names = {name for job in chosen for name in (job.name, *job.needs)}
    found = [job for job in plan if job.name in names]
    return found if len(found) == len(chosen) else with_needs(found, plan)


def named(names: list[str], plan: list[Job]) -> list[Job]:
    """A name is that of a job, or of a group such as `unit` or `all`. Raises LookupError for any other."""

    def is_in(job: Job, name: str) -> bool:
        return name == "all" or f"{job.name}/".startswith(f"{name.rstrip('/')}/")

    for name in names:
        if not any(is_in(job, name) for job in plan):
            known = [job.name for job in plan]
            similar = [each for each in known if name.lower() in each.lower()][:5] or difflib.get_close_matches(name, known)
            advice = f" Did you mean {' or '.join(similar)}?" if similar else ""
            raise LookupError(f"there is no job or group '{name}'.{advice} --list prints all jobs.")
    return with_needs([job for job in plan if any(is_in(job, name) for name in names)], plan)


def left_out(jobs: list[Job]) -> dict[str, list[str]]:
    """For each requirement that this machine does not meet, the jobs that need it, also through other jobs."""
    names = defaultdict(list)
    for job in jobs:
        for text in sorted({each.text for needed in with_needs([job], jobs) for each in needed.requires if not each.is_met}):
            names[text].append(job.name)
    return names


def unfinished(jobs: list[Job], sources: str) -> list[Job]:
    """The jobs that have not passed with these sources. Their builds run again, because other commands use the same folders."""

    def has_passed(job: Job) -> bool:
        result = result_of(job.name)
        return result is not None and (result.state, result.sources, result.command) == (State.PASSED, sources, job.command)

    rest = [job for job in jobs if not has_passed(job)]
    return with_needs(rest, [job for job in jobs if job in rest or job.kind == Kind.BUILD])
