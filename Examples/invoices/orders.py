"""`orders.py 1000` places that many orders, and prints their invoices as the workers finish them."""

import json
import sys

import starling

# Unlike a worker, other programs give up after `timeout` seconds without the cluster.
with starling.connect(timeout=600) as client:
    queue = client.queue("invoices")
    orders = [json.dumps([number, [number, 250]]) for number in range(int(sys.argv[1]))]
    for id in queue.add_all(orders):
        print(queue.wait(id), flush=True)
