import unittest

from community import Community, text
from model import GROUP, Floor, Model, Observation, Post, Violation

PUBLIC, PRIVATE, DIRECT = Post(0, "ann", "public"), Post(1, "ann", "private"), Post(2, "ann", "direct")


class ModelTests(unittest.TestCase):
    def setUp(self):
        self.model = Model()
        for post in (PUBLIC, PRIVATE, DIRECT):
            self.done("write", post)

    def done(self, kind, subject):
        change = self.model.begin(kind, subject)
        self.model.acknowledge(change)
        return change.position

    def allowed(self, floor, post, reader):
        versions = set()
        for version in (None, *range(10)):
            try:
                self.model.check_post(floor, post, reader, version)
                versions.add(version)
            except Violation:
                continue
        return versions

    def test_exactly_the_audience_gets_a_post(self):
        expected = {"ann": [1, 2, 3], "cat": [1, 2, 3], "bob": [1, 2, None], None: [1, None, None]}
        for reader, versions in expected.items():
            for post, version in zip((PUBLIC, PRIVATE, DIRECT), versions, strict=True):
                self.assertEqual(self.allowed(self.model.latest(), post, reader), {version})

    def test_leaving_hides_only_the_posts_of_the_group(self):
        post = Post(3, "ann", "group")
        version = self.done("write", post)
        self.assertEqual([self.allowed(self.model.latest(), post, reader) for reader in ("bob", None)], [{version}, {None}])
        self.done("leave", GROUP)
        self.assertEqual([self.allowed(self.model.latest(), post, reader) for reader in ("cat", "bob")], [{version}, {None}])
        self.assertEqual(self.allowed(self.model.latest(), PRIVATE, "bob"), {2})

    def test_a_server_may_lag_but_a_linearizable_read_may_not(self):
        edit = self.done("write", PUBLIC)
        self.assertEqual(self.allowed(Floor(), PUBLIC, None), {None, 1, edit})
        self.assertEqual(self.allowed(self.model.latest(), PUBLIC, None), {edit})

    def test_a_deleted_post_does_not_return(self):
        self.done("delete", PUBLIC)
        floor = Floor(3) | self.model.check_post(Floor(3), PUBLIC, None, None)
        with self.assertRaisesRegex(Violation, "that is the past"):
            self.model.check_post(floor, PUBLIC, "cat", 1)

    def test_a_shown_text_proves_all_earlier_changes(self):
        self.done("delete", PUBLIC)
        self.done("sign out", "phone")
        floor = self.model.check_post(Floor(), PRIVATE, "bob", self.done("write", PRIVATE))
        self.assertEqual(self.allowed(floor, PUBLIC, None), {None})
        self.assertRaises(Violation, self.model.check_session, floor, "phone", True)

    def test_no_position_shows_a_new_text_by_old_rights(self):
        self.done("block", "ann")
        edit = self.done("write", PRIVATE)
        self.assertEqual(self.allowed(Floor(3), PRIVATE, "bob"), {2, None})
        with self.assertRaisesRegex(Violation, "never right"):
            self.model.check_post(Floor(), PRIVATE, "bob", edit)

    def test_a_block_concerns_only_its_author_and_the_follower(self):
        self.done("block", "cat")
        self.assertEqual(self.allowed(self.model.latest(), PUBLIC, "bob"), {1})
        self.done("block", "ann")
        self.assertEqual(self.allowed(self.model.latest(), PUBLIC, "bob"), {None})
        self.assertEqual(self.allowed(self.model.latest(), PUBLIC, None), {1})

    def test_an_unanswered_change_may_come_late_or_never_but_stays_once_shown(self):
        edit = self.model.begin("write", PUBLIC).position
        self.done("delete", DIRECT)
        floor = self.model.latest() | self.model.check_post(self.model.latest(), PUBLIC, None, 1)
        self.assertEqual(self.allowed(floor, PUBLIC, None), {1, edit})
        floor |= self.model.check_post(floor, PUBLIC, None, edit)
        self.assertEqual(self.allowed(floor, PUBLIC, None), {edit})

    def test_a_refusal_with_two_explanations_proves_neither(self):
        self.model.begin("block", "ann")
        self.model.begin("delete", PUBLIC)
        self.assertEqual(self.model.check_post(Floor(3), PUBLIC, "bob", None).changes, {self.model.changes[0]})

    def test_a_session_ends_only_by_signing_out_and_for_good(self):
        self.assertRaises(Violation, self.model.check_session, Floor(), "phone", False)
        self.model.begin("sign out", "phone")
        self.model.check_session(Floor(), "phone", True)
        self.assertRaises(Violation, self.model.check_session, self.model.check_session(Floor(), "phone", False), "phone", True)

    def test_only_posts_with_a_certain_text_may_change(self):
        self.model.begin("write", PUBLIC)
        self.done("delete", PRIVATE)
        self.assertEqual([self.model.is_settled(post) for post in (PUBLIC, PRIVATE, DIRECT)], [False, False, True])

    def site(self, *versions: int | None) -> list[Observation]:
        return [self.model.observe_post(post, "ann", version) for post, version in zip((PUBLIC, PRIVATE, DIRECT), versions, strict=True)]

    def test_a_restored_site_may_lack_only_the_last_changes(self) -> None:
        self.done("delete", PUBLIC)
        edit = self.done("write", PRIVATE)
        self.assertEqual(self.model.check_prefix(Floor(), self.site(1, 2, None)), 2)
        self.assertEqual(self.model.check_prefix(Floor(), self.site(None, edit, 3)), edit)
        for merged in (self.site(1, edit, 3), self.site(None, 2, None), self.site(1, None, 3)):
            with self.assertRaisesRegex(Violation, "never existed"):
                self.model.check_prefix(Floor(), merged)

    def test_a_restored_site_has_what_was_acknowledged_in_time(self) -> None:
        self.model.acknowledge(self.model.begin("delete", PUBLIC), time=100)
        self.assertEqual(self.model.check_prefix(self.model.latest(before=99), self.site(1, 2, 3)), 3)
        with self.assertRaisesRegex(Violation, "change 4 was due"):
            self.model.check_prefix(self.model.latest(before=101), self.site(1, 2, 3))

    def test_a_restored_site_may_lack_an_unanswered_change(self) -> None:
        self.model.begin("delete", PUBLIC)
        edit = self.done("write", PRIVATE)
        for version in (1, None):
            self.assertEqual(self.model.check_prefix(self.model.latest(), self.site(version, edit, 3)), edit)

    def test_a_lost_change_does_not_return_in_a_later_restore(self) -> None:
        lost = self.done("write", PUBLIC)
        self.model.lose_after(3)
        edit = self.done("write", PRIVATE)
        self.assertEqual(self.model.check_prefix(self.model.latest(), self.site(1, edit, 3)), edit)
        with self.assertRaisesRegex(Violation, "never existed"):
            self.model.check_prefix(Floor(), self.site(lost, 2, 3))

    def test_a_text_must_be_exactly_as_written(self):
        community = Community(posts=[PUBLIC])
        self.assertEqual(community.identify(f"<p>{text(PUBLIC, 7)}</p>"), (PUBLIC, 7))
        self.assertRaises(Violation, community.identify, text(PUBLIC, 7)[:-1])
        self.assertRaises(Violation, community.identify, text(PRIVATE, 7))
