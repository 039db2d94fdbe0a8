import collections
import contextlib
import hashlib
import io
import tempfile
import unittest
from pathlib import Path

import mix
import mix_content
import mix_site
import mix_steps
from failure import Failure


class MixTest(unittest.TestCase):
    def test_writes_the_usual_mix(self):
        kinds = collections.Counter()
        for first, size in mix_steps.blocks(1000):
            steps = mix_steps.block(first, size, "x-")
            self.assertLessEqual(len(steps), mix_steps.STEPS)
            self.assertEqual(steps, mix_steps.block(first, size, "x-"))
            for step in steps:
                space, fields = step["write"]["space"], step["write"]["tuple"]
                kinds["post" if space == "x-blog" else fields[0]] += 1
                if space == "x-blog":
                    self.assertEqual(len(fields[2]), mix_steps.TEXT)
                else:
                    self.assertTrue(1 <= fields[2]["id-of"] <= size)
        self.assertEqual(kinds, {"post": 1000, "details": 800, "reply": 400, "favourite": 1500, "boost": 300, "bookmark": 100})

    def test_nobody_marks_a_post_twice(self):
        marks = [str(step["write"]["tuple"][:3]) for step in mix_steps.block(0, 240) if step["write"]["tuple"][0] in ("favourite", "boost")]
        self.assertEqual(len(marks), len(set(marks)))

    def test_writes_posts_from_other_servers(self):
        steps = [step["write"] for step in mix_steps.elsewhere(0, 500)]
        self.assertEqual(len(steps), mix_steps.STEPS)
        posts = [step["tuple"] for step in steps if step["space"] == "limited"]
        self.assertTrue(all(len(post[2]) == 250 and len(post[4]["map"]["uri"]) == 80 for post in posts))
        self.assertEqual(len({post[4]["map"]["uri"] for post in posts}), 500)

    def test_posts_show_their_authors_pictures_and_have_edits(self):
        pictures, tuples = [], []

        def store(steps):
            pictures.extend(step["write"]["tuple"] for step in steps)
            return list(range(len(pictures) - len(steps), len(pictures)))

        for first, size in mix_steps.blocks(5000, plain=False):
            steps = mix_steps.rich_block(first, size, "", store)
            self.assertLessEqual(len(steps), mix_steps.STEPS)
            tuples += [step["write"]["tuple"] for step in steps]
        details = [fields for fields in tuples if fields[0] == "details"]
        shown = {image["map"]["id"]: fields[1] for fields in details for image in fields[3]["map"].get("images", [])}
        self.assertEqual(shown, {number: picture[0] for number, picture in enumerate(pictures)})
        self.assertEqual((len(pictures), sum(fields[0] == "edit" for fields in tuples)), (1000, 250))

    def test_spans_cover_their_words(self):
        message, details = mix_content.remote_content("x" * 250, "b.example", 7, set(mix_content.REMOTE_SHARES))
        words = [message[start : start + length] for _, start, length, *_ in details["spans"]]
        self.assertEqual(words, ["@carl@b.example", details["card"], "#topic7", "#place7", "good news"])
        self.assertEqual(len(message), 250)

    def test_remote_edits_name_their_posts(self):
        tuples = [step["write"]["tuple"] for step in mix_steps.elsewhere(0, 333, plain=False)]
        edits = [fields for fields in tuples if fields[0] == "edit"]
        self.assertTrue(edits)
        for edit in edits:
            self.assertEqual(tuples[edit[2]["id-of"] - 1][0], edit[1])


class SiteTest(unittest.TestCase):
    def test_each_person_follows_different_others(self):
        for person in (0, 7, 999):
            steps = [step["write"] for step in mix_site.follows(person, 999, mix_steps.PEOPLE, "x-")]
            self.assertEqual({(step["space"], *step["tuple"][:2]) for step in steps}, {("x-relations", "follow", f"user{person}")})
            self.assertEqual(len({step["tuple"][2] for step in steps} - {f"user{person}"}), 999)

    def test_each_picture_names_two_files_of_its_own_that_exist(self):
        named = []

        def store(steps):
            for step in steps:
                files = step["write"]["tuple"][5]["map"]
                named.extend([files["blob"], files["small"]["map"]["blob"]])
            return list(range(len(steps)))

        for first, size in mix_steps.blocks(500, plain=False):
            mix_steps.rich_block(first, size, "", store, own_files=True)
        with tempfile.TemporaryDirectory() as directory:
            mix_site.write_picture_files(Path(directory), mix_steps.with_pictures(0, 500))
            files = list(Path(directory).glob("blobs/*/*"))
            self.assertEqual(sorted(file.name for file in files), sorted(named))
            self.assertEqual(len(files), 200)
            for file in files:
                self.assertEqual((file.name, file.parent.name), (hashlib.sha256(file.read_bytes()).hexdigest(), file.name[:2]))

    def test_remote_posts_can_be_hidden_from_the_microblog(self):
        spaces = {step["write"]["space"] for step in mix_steps.elsewhere(0, 333, plain=False, prefix="x-")}
        self.assertEqual(spaces, {"x-limited", "x-relations", "x-federation marks"})

    def test_a_server_is_told_the_limit_and_must_keep_it(self):
        site = mix_site.site_of(mix.parse(["--memory-limit", "100", "--follows", "20", "--remote", "5", "--picture-files"]))
        self.assertEqual(site, mix_site.Site(20, 5, True, 100))
        self.assertEqual(site.flags()[-2:], ["--memory-mebibytes", "100"])
        site.check_memory("a", "VmHWM:\t  102400 kB\nVmRSS:\t 1 kB\n")
        with self.assertRaisesRegex(Failure, "server a has used 101 MiB"):
            site.check_memory("a", "VmHWM:\t  103424 kB\nVmRSS:\t 1 kB\n")

    def test_refuses_options_that_would_have_no_effect(self):
        for arguments in (["--follows", "1000"], ["--plain", "--picture-files"], ["--elsewhere", "--remote", "5"]):
            with self.assertRaises(SystemExit), contextlib.redirect_stderr(io.StringIO()):
                mix.parse(arguments)


if __name__ == "__main__":
    unittest.main()
