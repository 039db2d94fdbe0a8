"""Carries an exception to another process."""

import contextlib
import pickle
from typing import Any

from ..attempts import stack, text
from ..errors import PermanentError, RetryLater


class RemoteTraceback(Exception):
    """The cause of an exception from another process. Its message is the traceback there."""


class Parcel:
    """An exception in a form that can always be pickled. `pickle` alone fails for most classes with a constructor of their own."""

    def __init__(self, error: Exception) -> None:
        self.name, self.text, self.stack = type(error).__name__, text(error), stack(error)
        self.base = next(base for base in (PermanentError, RetryLater, Exception) if isinstance(error, base))
        self.members = {"seconds": error.seconds} if isinstance(error, RetryLater) else {}
        self.forms: list[bytes] = []
        for form in (error, (type(error), error.args, vars(error))):
            with contextlib.suppress(Exception):
                self.forms.append(pickle.dumps(form))

    def open(self) -> Exception:
        error = self.copy()
        error.__cause__ = RemoteTraceback(f"\n{self.stack}") if self.stack else None
        return error

    def copy(self) -> Exception:
        """Returns an exception of the same class, or else one with the same name, message and meaning for the worker."""
        for data in self.forms:
            with contextlib.suppress(Exception):
                form = pickle.loads(data)
                error = form if isinstance(form, Exception) else assemble(*form)
                if text(error) == self.text:
                    return error
        return assemble(type(self.name, (self.base,), {}), (self.text.partition(": ")[2],), self.members)


def assemble(kind: type[Exception], arguments: tuple[object, ...], members: dict[str, Any]) -> Exception:
    """Creates an exception without calling its constructor."""
    error = kind.__new__(kind)
    error.args = arguments
    vars(error).update(members)
    return error
