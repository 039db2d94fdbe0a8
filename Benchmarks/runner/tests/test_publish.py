import sys
import unittest
from pathlib import Path
from unittest import mock

import publish
import publish_pages
import publish_parts
import timelines
from failure import Failure, Misuse

ROOT = Path(__file__).resolve().parents[3]


class PublishTest(unittest.TestCase):
    def test_pages_and_plots_show_the_stored_figures(self):
        for path, text in publish_pages.files(ROOT, publish_pages.load(ROOT)).items():
            self.assertEqual(path.read_text(encoding="utf-8"), text, f"script/bench publish --redraw rewrites {path}")

    def test_all_parts_are_measured_with_one_release(self):
        results = publish_pages.load(ROOT)
        self.assertEqual(set(results), set(publish_parts.PARTS))
        self.assertEqual(len({publish_pages.release(result["program"]) for result in results.values()}), 1)

    def test_a_new_release_must_replace_all_figures(self):
        old, new = {"program": "starling 0.5.0"}, {"program": "starling 0.6.0 (0123456789ab)"}
        results = {"writes": new, "live": old, "idle": old}
        with self.assertRaisesRegex(Misuse, "of 0.6.0, but the figures of idle are not"):
            publish.of_release(results, "0.6.0", ["live"])
        self.assertEqual(publish.of_release(results, "0.6.0", ["live", "idle"]), {"writes": new})

    def test_each_table_has_a_place_on_the_page(self):
        places = {name for _, name, _ in publish_pages.PLACE.findall((ROOT / publish_pages.PAGES[0]).read_text(encoding="utf-8"))}
        self.assertLessEqual(set(publish_pages.SUBJECTS), places)

    def test_the_headline_counts_no_round_that_was_slow_or_had_a_failure(self):
        measured = {2000: {"p99": 100}, 1000: {}, 500: {}, 1500: {"failures": 1}, 1600: {"event": 1000}, 1700: {"closed": 1}}
        usual = {"rate": 1, "median": 1, "server_cores": 1, "load_cores": 0.1, "p99": 99, "failures": 0, "event": 999, "closed": 0}
        rounds = [{**usual, "members": members, **change} for members, change in measured.items()]
        tables = publish_parts.live_tables({"rounds": rounds})
        self.assertEqual([figure for _, figure in publish_pages.headlines(tables, "")], ["1,000"])

    def test_the_headline_shows_etcd_with_and_without_tls(self):
        tables = {"write": {"64": {"Starling": 900.0, "etcd with TLS": 200.0, "etcd without TLS": 300.0}}}
        etcd = publish_pages.peers({"versions": {"Swift": "6.3.1", "etcd": "3.5.16", "etcd driver": "go1.19.8"}})
        self.assertEqual(
            list(publish_pages.headlines(tables, etcd))[1:],
            [("the same for etcd 3.5.16, with TLS", "200"), ("the same for etcd 3.5.16, without encryption", "300")],
        )

    def test_the_page_names_no_local_file_of_a_run(self):
        options = publish.parse(["--live=--before /old --before-members 750 --members 500,2000 --profile /perf.data"])
        self.assertEqual(publish.own_options(options.live), ["--members", "500,2000"])

    def test_a_minimum_can_be_missed_in_either_direction(self):
        writes = {"1": {"times etcd with TLS": 0.5}, "64": {"times etcd with TLS": 6.0}}
        tables = {"write": writes, "idle": {"Starling": {"times etcd": 1.1}}}
        self.assertEqual([row[-1] for row in publish_pages.goals(tables) if row[-1] != "–"], ["**no**", "yes", "**no**"])

    def test_timelines_are_judged_against_the_last_release(self):
        rates = {timelines.HOME: {"after": [95], "before": [100]}, timelines.POST: {"after": [94], "before": [100]}}
        tables = publish_parts.timeline_tables({"rates": rates})
        self.assertEqual([row[-1] for row in publish_pages.goals(tables) if row[-1] != "–"], ["yes", "**no**"])

    def test_a_failed_part_keeps_its_figures_and_a_disturbed_one_is_named(self):
        options, said = publish.parse(["--only", "writes,live,idle", "--no-build", "--starling", sys.executable]), []
        old, processes = {"program": "starling 0.6.0"}, mock.Mock(run=lambda *_: "starling 0.6.0")
        with (
            mock.patch.object(publish, "measure", side_effect=[Failure("no etcd"), {"others": 0.5}, {"others": 0}]),
            mock.patch.object(publish_pages, "load", return_value={"writes": old, "large": old}),
            mock.patch.object(publish_pages, "save") as save,
        ):
            self.assertEqual(publish.run(options, processes, None, said.append), 1)
        save.assert_called_with(Path(), {"writes": old, "large": old, "live": {"others": 0.5}, "idle": {"others": 0}})
        self.assertTrue(said[-1].endswith("--only writes,live"), said)
