"""Replaces one server's program, as the manual describes it."""

from servers import PATIENCE, wait_until


def release(program):
    """Such as (0, 3, 0)."""
    return tuple(map(int, program.must("version").split()[1].split(".")))


def steps(names, program, old):
    """Each server to replace, with its next program. The last but one goes back once, which is the last chance for that."""
    *first, last = names
    return [*((name, program) for name in first), (first[-1], old), (first[-1], program), (last, program)]


def prepare(cluster, name, program):
    """Returns when another server leads, and this one may stop."""
    flags = cluster.connection(operator=True)
    other = next(other for other in cluster.names if other != name)
    # Raft abandons a transfer that takes longer than an election timeout.
    wait_until(lambda: program.run("cluster", "transfer", other, *flags).returncode == 0, f"{other} leads")
    program.must("cluster", "may-stop", name, "--wait", str(PATIENCE), *cluster.connection())


def restart(cluster, name, program):
    # A clean stop of 0.3.0 can delete its tuple file.
    stop = cluster.kill if release(cluster.servers[name].program) == (0, 3, 0) else cluster.stop
    stop(name)
    cluster.servers[name].program = program
    cluster.start(name)
    cluster.wait(name)
