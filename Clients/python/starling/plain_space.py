"""Spaces for the blocking client."""

import functools
from collections.abc import Callable, Iterator
from typing import Any, Concatenate, Generic, ParamSpec, TypeVar

from . import held, space
from .errors import NoMatch
from .operations import Event
from .portal import Plain, Portal, Work, plain

Fields = TypeVar("Fields")
Result = TypeVar("Result")
Parameters = ParamSpec("Parameters")


class Held(Generic[Fields]):
    """A taken tuple that is hidden from other clients until it is acknowledged, finished or released.

    As a context manager, it yields the tuple's fields. It acknowledges the tuple when the block ends, and releases it if the block raises.
    If nothing matched within the timeout, this object is falsy, and entering the block raises `NoMatch`.
    """

    def __init__(self, portal: Portal, inner: held.Held[Fields] | None, what: str) -> None:
        self._portal, self._held, self._what = portal, inner, what

    def __bool__(self) -> bool:
        return self._held is not None

    @property
    def _inner(self) -> held.Held[Fields]:
        if self._held is None:
            raise NoMatch(f"no tuple matched {self._what} in time")
        return self._held

    @property
    def id(self) -> int:
        """The tuple's id. Later tuples have higher ids."""
        return self._inner.id

    @property
    def fields(self) -> Fields:
        """The tuple's fields."""
        return self._inner.fields

    def acknowledge(self) -> None:
        """Removes the tuple permanently. Raises `session-expired` if it has already returned to its space."""
        self._end(self._inner.acknowledge)

    def release(self) -> None:
        """Puts the tuple back in its place in the space."""
        self._end(self._inner.release)

    def finish(self, *steps: dict[str, Any], result: str | None = None) -> None:
        """Atomically removes the tuple and runs the steps. See `aio.Held.finish`."""
        self._end(lambda: self._inner.finish(*steps, result=result))

    def finish_unless_done(self, *steps: dict[str, Any], result: str | None = None) -> bool:
        """Like `finish`, for steps that fail if the work was already done. In that case it still removes the tuple, and returns False."""
        return self._end(lambda: self._inner.finish_unless_done(*steps, result=result))

    def _end(self, ending: Work[Result]) -> Result:
        # Release the tuple if the call is interrupted before it starts.
        return self._portal.run(ending, clean=self._inner.release)

    def __enter__(self) -> Fields:
        return self._inner.fields

    def __exit__(self, kind: object, *_: object) -> None:
        self._end(lambda: self._inner.__aexit__(kind))


def holding(
    method: Callable[Concatenate[space.Space, Parameters], held.Taking[Fields]],
) -> Callable[Concatenate[Plain[space.Space], Parameters], Held[Fields]]:
    """Wraps `take` as a blocking method."""

    @functools.wraps(method)
    def call(self: Plain[space.Space], /, *template: Parameters.args, **named: Parameters.kwargs) -> Held[Fields]:
        taking = method(self._inner, *template, **named)
        return Held(self._portal, self._portal.run(taking.take), taking.what)

    return call


class Space(Plain[space.Space]):
    __doc__ = space.Space.__doc__

    @property
    def name(self) -> str:
        """The name of the space."""
        return self._inner.name

    write = plain(space.Space.write)
    write_all = plain(space.Space.write_all)
    put = plain(space.Space.put)
    read = plain(space.Space.read)
    take = holding(space.Space.take)
    pop = plain(space.Space.pop)
    count = plain(space.Space.count)
    read_all = plain(space.Space.read_all)
    take_all = plain(space.Space.take_all)
    renew = plain(space.Space.renew)
    replace = plain(space.Space.replace)
    remove = plain(space.Space.remove)
    update = plain(space.Space.update)
    position = plain(space.Space.position)

    def events(self, *template: object, after: str | None = None) -> Iterator[Event]:
        """Yields the changes of matching tuples, without gaps or duplicates, even if servers fail.

        - after: the position of the last event that you processed, also in an earlier run. By default, events start now. The cluster keeps
          the last 65,536 events; an older position raises `position-gone`.
        """
        return self._events(*template, after=after or self.position(*template))

    def _events(self, *template: object, after: str) -> Iterator[Event]:
        stream = self._inner.events(*template, after=after)

        async def following() -> Event:
            return await anext(stream)

        while True:
            yield self._portal.run(following)
