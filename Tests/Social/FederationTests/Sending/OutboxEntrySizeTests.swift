import Federation
import Testing
import TupleSpace

@Suite("The size of outbox entries")
struct OutboxEntrySizeTests {
    @Test("is limited for users, but not for servers", arguments: [false, true])
    func limit(isByServer: Bool) {
        func isRead(_ change: (inout OutboxEntry) -> Void) -> Bool {
            var entry = OutboxEntry(.post, by: "bob", isByServer: isByServer)
            change(&entry)
            return OutboxEntry(StoredTuple(id: entry.id, tuple: Tuple(entry.fields))) == entry
        }
        let long = String(repeating: "x", count: FederationLimits.entryBytes + 1)
        #expect(isRead { $0.to = Array(repeating: "somebody@social.example", count: 50) })
        #expect(isRead { $0.to = Array(repeating: "", count: 200) } == isByServer)
        #expect(isRead { $0.subject = long } == isByServer)
        #expect(isRead { $0.uri = long } == isByServer)
    }
}
