import BlogModel
import Testing

@Suite("Seen mentions")
struct SeenMentionsTests {
    @Test("take a limited number of records, and none becomes unread again")
    func limit() {
        var (seen, stored) = (SeenMentions(), 0)
        func open(_ id: NotificationID, lastRead: NotificationID = .zero) {
            let (new, obsolete) = seen.records(adding: .one, id, of: "bob", lastRead: lastRead)
            for record in obsolete { seen.change(marker: record, isPresent: false) }
            for record in new { seen.change(marker: record, isPresent: true) }
            stored += new.count - obsolete.count
        }
        let ids = (1...SeenMentions.limit + 5).map { NotificationID(rawValue: UInt64(2 * $0)) }
        for id in ids { open(id) }
        #expect(stored == SeenMentions.limit + 1)
        #expect(ids.allSatisfy { seen.contains($0) } && !seen.contains(NotificationID(rawValue: 11)))
        open(NotificationID(rawValue: 9_001), lastRead: NotificationID(rawValue: 9_000))
        #expect(stored == 1)
    }
}
