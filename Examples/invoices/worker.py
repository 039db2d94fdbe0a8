"""Writes invoices until SIGTERM. Start as many as you like, before or after the cluster, and kill them at any time."""

import json
import logging
import time

import starling


def invoice(order: str) -> str:
    """A job may run twice if its worker dies, but only one result is ever stored."""
    number, prices = json.loads(order)
    # Stands for slow work, such as making a PDF file.
    time.sleep(0.05)
    return f"invoice {number}: {sum(prices)} cents"


logging.basicConfig()
with starling.connect() as client:
    client.queue("invoices").work(invoice, attempts=5, concurrency=4)
