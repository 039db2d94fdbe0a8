"""Prints the events of a calendar file as two independent libraries read them. It runs in the environment `clients`."""

import json
import sys

import icalendar
import vobject

KEYS = ("uid", "sequence", "title", "start", "end", "status", "is free")

file = sys.stdin.buffer.read()
one = [
    (e["UID"], e["SEQUENCE"], e["SUMMARY"], e.start.timestamp(), e.end.timestamp(), e["STATUS"], e.get("TRANSP") == "TRANSPARENT")
    for e in icalendar.Calendar.from_ical(file).walk("VEVENT")
]
other = [
    (
        e.uid.value,
        int(e.sequence.value),
        e.summary.value,
        e.dtstart.value.timestamp(),
        e.dtend.value.timestamp(),
        e.status.value,
        e.getChildValue("transp") == "TRANSPARENT",
    )
    for e in vobject.readOne(file.decode(), validate=True).vevent_list
]
json.dump([[dict(zip(KEYS, event, strict=True)) for event in events] for events in (one, other)], sys.stdout)
