@testable import BlogIndexing
import BlogModel
@testable import IndexFixtures
import TestIDs
import Testing
import TupleSpace

@Suite("Ids")
struct IDTests {
    @Test("the end of a poll gets the same id in every release")
    func pollEnd() {
        let id = NotificationID(pollEnd: 0x9_0000, post: 0x1_f00f_0003)
        #expect(id == 0x9_f00c)
        #expect(id.tuple.isSynthetic)
        #expect(!TupleID(0x9_7fff).isSynthetic)
    }

    @Test("the ids of topics wrap around, and differ between the tables")
    func topics() {
        #expect(TopicID.max.next == .zero)
        #expect(ListedTopic.membersOnly(.zero) < .public(.zero))
    }
}
