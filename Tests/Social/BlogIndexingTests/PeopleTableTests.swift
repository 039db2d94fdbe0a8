@testable import BlogIndexing
import BlogModel
import TestIDs
import Testing
import TupleSpace

@Suite("The table of people")
struct PeopleTableTests {
    @Test("A follow is the same in both directions, also if it is older than the followed person's number")
    func follows() {
        let state = BlogIndex.State()
        state.people.setFollow(of: "bob", by: "ann", to: 5)
        #expect(state.people.number(of: "bob") == nil)
        let (ann, bob) = (state.people.register("ann"), state.people.register("bob"))
        state.people.setFollow(of: "bob", by: "ann", to: 6)
        #expect(state.people[ann].followed == [bob])
        #expect(state.followers.follow(of: "bob", by: "ann") == 6)
        state.people.setFollow(of: "bob", by: "ann", to: nil)
        #expect(state.people[ann].followed.isEmpty && state.followers.followed.isEmpty)
        #expect(!state.people.follows(ann, "bob"))
    }

    @Test("The table shares its stored containers, so it adds no path to the file's format")
    func format() {
        let paths = IndexStore.parts(of: BlogIndex.State()).map(\.path)
        #expect(paths.first == ".personTables.posts")
        #expect(paths.allSatisfy { !$0.hasPrefix(".people.") })
    }
}
