"""Alice and Bob, each with Mastodon.py, and a register of functions for them to try.

The program that imports this is called with: SETUP_SECRET URL [PUSH_PORT]
"""

import os
import sys
import time
import traceback

import requests
from mastodon import Mastodon

from people import Person, patient

secret, base = sys.argv[1:3]
push_port = int(sys.argv[3]) if sys.argv[3:] else 0
functions = []


def client(person):
    session = patient(requests.Session())
    scopes = ["read", "write", "follow", "push"]
    app = Mastodon.create_app("a test", api_base_url=base, scopes=scopes, session=session)
    api = Mastodon(client_id=app[0], client_secret=app[1], api_base_url=base, ratelimit_method="throw", session=session)
    api.log_in(code=person.authorize(api.auth_request_url(scopes=scopes, allow_http=True)), scopes=scopes, allow_http=True)
    return api


def ids(entities):
    return [entity["id"] for entity in entities]


def function(does):
    functions.append(does)
    return does


def try_all():
    """Says each function that does not do what an app shows, not only the first, and ends the program."""
    failed = []
    for does in functions:
        start = time.monotonic()
        try:
            does()
        except Exception:
            failed.append(does.__name__)
            print(f"{does.__name__} fails:", traceback.format_exc(limit=-2))
        print(f"{time.monotonic() - start:6.1f} s {does.__name__}")
    print(f"failed: {', '.join(failed)}" if failed else f"all is well with {len(functions)} functions")
    sys.stdout.flush()
    # Streams have threads of their own, which would go on.
    os._exit(1 if failed else 0)


alice, bob = Person(base, "alice"), Person(base, "bob")
alice.set_up(secret)
bob.sign_up(alice.invite())
a, b = client(alice), client(bob)
me, him = a.me(), b.me()
