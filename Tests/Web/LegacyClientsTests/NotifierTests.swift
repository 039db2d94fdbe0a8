import Microblog
import Synchronization
import Testing
import TupleSpace

@testable import HTTPServer
@testable import LegacyClients
@testable import TestGateway
@testable import TupleJSON

@Suite("Notifications of what a user does", .timeLimit(.minutes(5)))
struct NotifierTests {
    private let store = InMemoryTupleStore()

    /// Runs a notifier until the body is done.
    private func withNotifier(
        of name: String = "alice", filters: [Template] = NotifierConfiguration.defaultFilters,
        to receiver: DatagramReceiver, onNotice: @escaping @Sendable (String) -> Void = { _ in },
        _ body: () async throws -> Void
    ) async throws {
        let sender = try DatagramSender()
        let configuration = NotifierConfiguration(
            name: name, start: "druby://localhost:4001", adapter: "http://localhost:8011",
            addresses: [("127.0.0.1", receiver.port)], filters: filters)
        let notifier = try Notifier(
            configuration, store: store.acting(as: .user(name)), open: store.acting(as: .anonymous), sender: sender,
            pause: .milliseconds(5), onNotice: onNotice)
        let running = Task { await notifier.run() }
        defer { running.cancel() }
        try await body()
        running.cancel()
        await running.value
    }

    private func write(_ fields: Value..., as user: Credential = .user("alice"), lease: UInt64? = nil) async throws {
        _ = try await store.acting(as: user).write(Tuple(fields), to: "blog", lease: lease)
    }

    /// The notifier has begun to listen, so that what follows is new to it.
    private func begun(_ receiver: DatagramReceiver) async throws {
        #expect(
            await receiver.next(2) == ["alice start druby://localhost:4001", "alice adapter http://localhost:8011"])
        try await eventually("it knows where it begins") {
            let mark = Template([.literal(.string("alice")), .any, .any, .any])
            return try await store.acting(as: .user("alice")).count(mark, in: "announcements").count == 1
        }
    }

    @Test("Posts in a private topic cause no notification")
    func closed() async throws {
        let blog = Microblog(store: store)
        _ = try await blog.accounts.setUp(name: "alice", password: "a horse on the battery", access: .open)
        try await blog.site.change("secrets", .isPrivate(true), by: "a test")
        try await blog.site.change("secrets", .reader("alice", true), by: "a test")
        let receiver = try await DatagramReceiver()
        try await withNotifier(to: receiver) {
            try await begun(receiver)
            try await write("alice", "secrets", "the code is 1234")
            try await write("alice", "tea", "hello")
            #expect(await receiver.next(1) == [#"alice write ["alice","tea","hello"]"#])
        }
    }

    @Test("Each operation of the user is sent once, in order, as compact JSON; those of other users are not sent")
    func told() async throws {
        let receiver = try await DatagramReceiver()
        try await withNotifier(to: receiver) {
            try await begun(receiver)
            try await write("alice", "distsys", "hi there")
            try await write("bob", "distsys", "not hers", as: .user("bob"))
            try await write("sum", 2, 2.5, .symbol("x"), .null)
            let alice = store.acting(as: .user("alice"))
            let held = try await alice.take(
                Template([.literal("bob"), .any, .any]), from: "blog", timeout: .none, key: nil)
            await held?.acknowledge()
            #expect(
                await receiver.next(3) == [
                    #"alice write ["alice","distsys","hi there"]"#, #"alice write ["sum",2,2.5,{"symbol":"x"},null]"#,
                    #"alice take ["bob","distsys","not hers"]"#,
                ])
        }
        await receiver.close()
    }

    @Test("Anonymous writes and lease expiries are attributed to the user in the tuple's first field")
    func anonymous() async throws {
        let receiver = try await DatagramReceiver()
        try await withNotifier(to: receiver) {
            try await begun(receiver)
            try await write("bob", "a", "b", as: .anonymous)
            try await write("alice", "a", "b", as: .anonymous, lease: 1)
            #expect(await receiver.next(2) == [#"alice write ["alice","a","b"]"#, #"alice delete ["alice","a","b"]"#])
        }
        await receiver.close()
    }

    @Test("A restarted adaptor sends the events that it missed, and none twice")
    func away() async throws {
        let receiver = try await DatagramReceiver()
        try await withNotifier(to: receiver) {
            try await begun(receiver)
            try await write("alice", 1)
            #expect(await receiver.next() == #"alice write ["alice",1]"#)
        }
        try await write("alice", 2)
        try await withNotifier(to: receiver) {
            #expect(await receiver.next(3).last == #"alice write ["alice",2]"#)
            try await write("alice", 3)
            #expect(await receiver.next() == #"alice write ["alice",3]"#)
        }
        await receiver.close()
    }

    @Test("If a user has two adaptors, only one of them sends each event")
    func twice() async throws {
        let receiver = try await DatagramReceiver()
        try await withNotifier(to: receiver) {
            try await begun(receiver)
            try await withNotifier(to: receiver) {
                #expect(await receiver.next(2).count == 2)
                for number in 0..<50 { try await write("alice", .int(Int64(number))) }
                let told = await receiver.next(50)
                #expect(Set(told).count == 50)
                // A duplicate would have arrived before this.
                try await write("alice", "end")
                #expect(await receiver.next() == #"alice write ["alice","end"]"#)
            }
        }
        await receiver.close()
    }

    @Test("Events that match no filter are skipped, and those too large for a datagram are skipped with a notice")
    func filters() async throws {
        let receiver = try await DatagramReceiver()
        let notices = Mutex<[String]>([])
        let filter = Template([.type(.string), .any])
        try await withNotifier(
            filters: [filter], to: receiver, onNotice: { notice in notices.withLock { $0.append(notice) } }
        ) {
            try await begun(receiver)
            try await write("alice", "three", "fields")
            try await write("alice", .string(String(repeating: "x", count: 65_507)))
            try await write("alice", "small")
            #expect(await receiver.next() == #"alice write ["alice","small"]"#)
        }
        #expect(notices.withLock { $0.count } == 1)
        #expect(notices.withLock { $0.first }?.contains("a datagram has at most 65507") == true)
        await receiver.close()
    }
}
