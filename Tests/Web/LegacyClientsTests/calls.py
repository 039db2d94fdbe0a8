"""What one of the first clients may call, with Python's own xmlrpc.client: calls.py URL. Exits with 0 if every answer is right."""

import sys
import threading
import time
from xmlrpc.client import Binary, Fault, ProtocolError, ServerProxy

url = sys.argv[1]
ts = ServerProxy(url, allow_none=True)


def fault(call, code, text):
    try:
        call()
    except Fault as fault:
        assert fault.faultCode == code and text in fault.faultString, fault
    else:
        raise AssertionError(f"no fault: {text}")


def written(*tuples):
    for tuple in tuples:
        assert ts._out(list(tuple)) is None


# All types, there and back, through every way to look and take.
everything = ["s", 1, -2.5, True, None, [1, ["two", None]], {"a": 1, "b": [2]}, {"symbol": "x"}, Binary(b"\0\1")]
written(everything)
template = [None] * len(everything)
assert ts._rd(template, 0) == everything and ts._rdp(template) == everything
assert ts._rdall(template) == [everything] == ts._rd_all(template)
assert ts._inp(template) == everything and ts._inp(template) is None and ts._rdp(template) is None
assert ts._in(template, 0) is None and ts._rd(template, 0.01) is None and ts._rdall(template) == []

# Every form of a field.
written(("f", "text", 5), ("f", 7, 5), ("f", 2.5, 5), ("f", {"symbol": "y"}, 5), ("f", [1], 5), ("f", {"k": 1}, 5), ("f", None, 5))
classes = {
    "String": ["text"],
    "Numeric": [7, 2.5],
    "Integer": [7],
    "Float": [2.5],
    "Symbol": [{"symbol": "y"}],
    "Array": [[1]],
    "Hash": [{"k": 1}],
}
for name, expected in classes.items():
    found = [tuple[1] for tuple in ts._rdall(["f", {"class": name}, 5])]
    assert found == expected, (name, found)
assert [t[1] for t in ts._rdall(["f", {"from": 2, "to": 7}, None])] == [7, 2.5]
assert [t[1] for t in ts._rdall(["f", {"from": "t", "to": "u"}, None])] == ["text"]
assert [t[1] for t in ts._rdall(["f", {"regexp": "^te.t$"}, None])] == ["text"]
assert ts._rdp(["f", {"symbol": "y"}, None])[1] == {"symbol": "y"}
assert ts._rdp(["f", [1], None])[1] == [1]
assert len(ts._rdall(["f", None, 5])) == 7 and ts._rdall(["f", None]) == []
while ts._inp(["f", None, None]):
    pass

# The oldest first; text that XML must escape; a string that XML cannot carry, as its bytes.
written(("o", 1), ("o", 2), ("o", 3))
assert [ts._inp(["o", None])[1] for _ in range(3)] == [1, 2, 3]
hard = "<&>\"' \n\t é 漢 😀 ]]>"
written(("t", hard))
assert ts._inp(["t", None]) == ["t", hard] and ts._inp(["t", hard]) is None

# Whoever waits is served; whoever waits in vain is told so in time.
results = []
waiter = threading.Thread(target=lambda: results.append(ServerProxy(url, allow_none=True)._in(["w", None], None)))
waiter.start()
time.sleep(0.2)
written(("w", "late"))
waiter.join(60)
assert results == [["w", "late"]]
began = time.monotonic()
assert ts._rd(["w", None], 0.3) is None
assert 0.3 <= time.monotonic() - began < 30


# Two processes play arithmetic client and server; ten clients compete for ten tuples.
def serve():
    space = ServerProxy(url, allow_none=True)
    _, a, b = space._in(["add", {"class": "Numeric"}, {"class": "Numeric"}], 60)
    space._out(["sum", a + b])


threading.Thread(target=serve).start()
written(("add", 2, 3))
assert ts._in(["sum", None], 60) == ["sum", 5]
taken = []
takers = [threading.Thread(target=lambda: taken.append(ServerProxy(url, allow_none=True)._in(["c", None], 60)[1])) for _ in range(10)]
for taker in takers:
    taker.start()
written(*(("c", n) for n in range(10)))
for taker in takers:
    taker.join(60)
assert sorted(taken) == list(range(10)), taken

# Faults.
fault(lambda: ts._juggle([1]), 1, "Method _juggle missing or wrong number of parameters!")
fault(lambda: ts._in([1]), 1, "Method _in missing or wrong number of parameters!")
fault(lambda: ts._out(), 1, "Method _out missing")
fault(lambda: ts._out("no tuple"), 2, "Uncaught exception a tuple is an array in method _out")
fault(lambda: ts._out([]), 2, "in method _out")
fault(lambda: ts._rdp([{"class": "Tuple"}]), 2, "class is String, Numeric")
fault(lambda: ts._rdp([{"from": 1, "until": 2}]), 2, "and not {from, until}")
fault(lambda: ts._rdp([{"from": 1, "to": "a"}]), 2, "in method _rdp")
fault(lambda: ts._rdp([[{"class": "String"}]]), 2, "a pattern within an array")
fault(lambda: ts._rdp([{"regexp": "("}]), 2, "in method _rdp")
fault(lambda: ts._rdp([{"regexp": "(a+)+\\1"}]), 2, "in method _rdp")
fault(lambda: ts._in([None], -1), 2, "seconds are 0 to")
fault(lambda: ts._in([None], "soon"), 2, "seconds are a number or nil")
fault(lambda: ts._out(["x" * (1 << 20)]), 2, "in method _out")
for value in (float("nan"), float("inf")):
    try:
        ts._out([value])
    except ProtocolError as error:
        assert error.errcode == 400, error
    else:
        raise AssertionError("a number that is not finite was taken")

# Other paths, and what is no call.
assert ServerProxy(url + "/RPC2", allow_none=True)._rdp([1]) is None
try:
    ServerProxy(url + "/elsewhere")._rdp([1])
except ProtocolError as error:
    assert error.errcode == 404
print("all right")
