import collections
import tempfile
import unittest
from pathlib import Path

import mix
import mix_content


def measured(used):
    return {
        "memory": {"tuplespace": 700.0, "index": used, "search": 8.0, "everything": 708.0 + used},
        "restart": {"write": 1.25, "all posts": 2.5},
        "snapshot": 300 << 20,
    }


def page(**results):
    return {
        "title": "t",
        "what": "mix",
        "date": "2026-01-01",
        "command": "script/bench mix",
        "machine": {"cores": "2"},
        "posts": 1 << 20,
        "plain": False,
        "results": results,
        "versions": {"after": "x"},
    }


class MixTest(unittest.TestCase):
    def test_writes_the_usual_mix(self):
        kinds = collections.Counter()
        for first, size in mix.blocks(1000):
            steps = mix.block(first, size, "x-")
            self.assertLessEqual(len(steps), mix.STEPS)
            self.assertEqual(steps, mix.block(first, size, "x-"))
            for step in steps:
                space, fields = step["write"]["space"], step["write"]["tuple"]
                kinds["post" if space == "x-blog" else fields[0]] += 1
                if space == "x-blog":
                    self.assertEqual(len(fields[2]), mix.TEXT)
                else:
                    self.assertTrue(1 <= fields[2]["id-of"] <= size)
        self.assertEqual(kinds, {"post": 1000, "details": 800, "reply": 400, "favourite": 1500, "boost": 300, "bookmark": 100})

    def test_nobody_marks_a_post_twice(self):
        marks = [str(step["write"]["tuple"][:3]) for step in mix.block(0, 240) if step["write"]["tuple"][0] in ("favourite", "boost")]
        self.assertEqual(len(marks), len(set(marks)))

    def test_writes_posts_from_other_servers(self):
        steps = [step["write"] for step in mix.elsewhere(0, 500)]
        self.assertEqual(len(steps), mix.STEPS)
        posts = [step["tuple"] for step in steps if step["space"] == "limited"]
        self.assertTrue(all(len(post[2]) == 250 and len(post[4]["map"]["uri"]) == 80 for post in posts))
        self.assertEqual(len({post[4]["map"]["uri"] for post in posts}), 500)

    def test_posts_show_their_authors_pictures_and_have_edits(self):
        pictures, tuples = [], []

        def store(steps):
            pictures.extend(step["write"]["tuple"] for step in steps)
            return list(range(len(pictures) - len(steps), len(pictures)))

        for first, size in mix.blocks(5000, plain=False):
            steps = mix.rich_block(first, size, "", store)
            self.assertLessEqual(len(steps), mix.STEPS)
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
        tuples = [step["write"]["tuple"] for step in mix.elsewhere(0, 333, plain=False)]
        edits = [fields for fields in tuples if fields[0] == "edit"]
        self.assertTrue(edits)
        for edit in edits:
            self.assertEqual(tuples[edit[2]["id-of"] - 1][0], edit[1])

    def test_the_page_compares_two_programs(self):
        with tempfile.TemporaryDirectory() as directory:
            path = mix.write(page(before=measured(1400.0), after=measured(200.0)), directory)
            text = Path(path).read_text()
        self.assertIn("| figure | before | after |", text)
        self.assertIn("| memory of a post: index | 1,400 bytes | 200 bytes |", text)
        self.assertIn("| snapshot | 300 MiB, 300 bytes a post | 300 MiB, 300 bytes a post |", text)


if __name__ == "__main__":
    unittest.main()
