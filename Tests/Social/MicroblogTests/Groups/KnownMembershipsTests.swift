@testable import BlogIndexing
@testable import BlogModel
import BlogStore
@testable import Microblog
@testable import MicroblogFixtures
import Testing
import TupleSpace

@Suite("The memberships that the index remembers")
struct KnownMembershipsTests {
    private static let names: [AccountName] = ["alice", "bob", "carol", "mallory"]

    private func memberships(_ state: BlogIndex.State) -> [Set<String>] {
        Self.names.map { name in Set(state.groupFeeds.memberships(of: name).values.map { "\($0)" }) }
    }

    private func set(_ fields: [Value], _ isSet: Bool, in choir: TestChoir) async throws {
        let step: Transaction.Step =
            isSet ? .write(fields, to: BlogSpaces.topics) : .takeIfAny(space: BlogSpaces.topics, .init(exactly: fields))
        try await choir.blog.database.commit(BlogTransaction([step], federating: .nothing))
        try await choir.blog.view.catchUp(.local)
    }

    @Test("are right after any mark of any member has changed", arguments: GroupMark.allCases)
    func staysRight(mark: GroupMark) async throws {
        try await TestChoir.use { (choir) async throws in
            let users: [AccountName?] = [.onlyOwnersPost, .deleted].contains(mark) ? [nil] : ["bob", "carol"]
            for (group, user) in [choir.id, GroupID.everybody].flatMap({ group in users.map { (group, $0) } }) {
                for isSet in [false, true, false] {
                    _ = choir.blog.index.read { memberships($0) }
                    try await set(mark.fields(group, user), isSet, in: choir)
                    let (known, fresh): ([Set<String>], [Set<String>]) = choir.blog.index.read { state in
                        let known = memberships(state)
                        state.knownMemberships.forgetAll()
                        return (known, memberships(state))
                    }
                    #expect(known == fresh, "\(group), \(user ?? "nobody"), set: \(isSet)")
                }
            }
        }
    }

    @Test("outlast another member's first post in a group")
    func outlastFirstPost() async throws {
        try await TestChoir.use { (choir) async throws in
            try await set(GroupMark.unconfirmed.fields(choir.id, "carol"), true, in: choir)
            _ = choir.blog.index.read { memberships($0) }
            try await set(GroupMark.unconfirmed.fields(choir.id, "carol"), false, in: choir)
            let count = choir.blog.index.read { state in state.knownMemberships.memberships(of: "bob") { [:] }.count }
            #expect(count == 2)
        }
    }
}
