import BlogIndexing
@testable import Microblog
@testable import MicroblogFixtures
import TupleSpace

/// A site with the group "Choir". bob owns it, and carol is a member. mallory and alice, the admin, are outsiders.
struct TestChoir {
    let test: TestMicroblog
    let id: GroupID
    let alice: SignedInUser
    let bob: SignedInUser
    let carol: SignedInUser
    let mallory: SignedInUser

    var blog: Microblog { test.microblog }
    var groups: GroupService { blog.groups }
    var owner: Administrator { .user(bob) }

    static func use(isOpen: Bool = false, _ body: (TestChoir) async throws -> Void) async throws {
        try await TestMicroblog.use { test in
            let (groups, bob) = (test.microblog.groups, try await test.signIn("bob"))
            try await groups.setMembersMayCreate(true, by: .operator("a test"))
            let id = try await groups.create(GroupSettings(title: "Choir", isOpen: isOpen), by: .user(bob))
            try await groups.add(["@Carol"], to: id, by: .user(bob))
            try await body(
                TestChoir(
                    test: test, id: id, alice: test.signIn("alice"), bob: bob, carol: test.signIn("carol"),
                    mallory: test.signIn("mallory")))
        }
    }

    @discardableResult
    func post(
        _ text: String, _ visibility: Visibility = .public, topic: String? = nil, answers: TupleID? = nil,
        as user: SignedInUser
    ) async throws -> TupleID {
        var draft = Draft(message: text, topic: topic, inReplyTo: answers)
        draft.visibility = visibility
        return try await blog.posts.post(draft, as: user)
    }

    /// The names of a post's readers, with spaces between them.
    func readers(_ post: TupleID, at other: Microblog? = nil) -> String {
        ["alice", "bob", "carol", "mallory", "visitor"].filter { name in
            (other ?? blog).index.read {
                $0.access(for: name == "visitor" ? nil : .member(AccountName(name))).allows(post)
            }
        }.joined(separator: " ")
    }
}
