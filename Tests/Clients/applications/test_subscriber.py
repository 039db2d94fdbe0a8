"""The subscriber of docs/programming/recipes.md, as it stands there."""

import json
import re
import sys

from servers import Process

from .application import ROOT, Application

# The cluster keeps 32 MiB of events.
FILL_HISTORY = """
import starling
with starling.connect(timeout=180) as client:
    position = client.space("news").position("weather", str)
    for _ in range(70):
        client.space("other").write("x" * 500_000, lease=1)
    try:
        client.space("news").write("weather", "windy")
        print(next(client.space("news").events("weather", str, after=position)))
    except starling.StarlingError as error:
        print(error.code)
"""


class SubscriberTests(Application):
    def start_subscriber(self, name):
        recipe = (ROOT / "docs/programming/recipes.md").read_text().partition("## Publish and subscribe")[2]
        program = re.search(r"```python\n(.*?)```", recipe, re.DOTALL)[1]
        program = re.sub(r".*# (the publisher|a real subscriber goes on)\n", "", program)
        environment = self.environment | {"STARLING_REQUEST_TIMEOUT": "180"}
        return self.enterContext(Process([sys.executable, "-u", "-c", program], self.folder / f"{name}.log", env=environment))

    def publish(self, text):
        return re.match(r"id (\d+)", self.cluster.command("tuple", "write", "news", json.dumps(["weather", text])))[1]

    def wait_until_saved(self, subscriber, id):
        subscriber.wait_until(lambda: id in self.cluster.command("tuple", "read-all", "subscribers", "[null,null]"), "the id is saved")

    def test_a_quiet_subscriber_resumes_after_its_position_has_left_the_history(self):
        first = self.start_subscriber("first")
        for text in ("sunny", "cloudy"):
            self.wait_until_saved(first, self.publish(text))
        first.kill()
        self.assertEqual(first.output(), "sunny\ncloudy\n")

        self.publish("rainy")
        self.assertEqual(self.output(self.start(sys.executable, "-c", FILL_HISTORY)), "position-gone\n")

        second = self.start_subscriber("second")
        second.wait_until(lambda: "windy" in second.output(), "the missed messages have arrived")
        self.wait_until_saved(second, self.publish("snowy"))
        self.assertEqual(second.output(), "rainy\nwindy\nsnowy\n")
