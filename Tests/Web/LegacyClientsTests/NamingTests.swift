import Testing
import TupleSpace

@testable import HTTPServer
@testable import LegacyClients
@testable import TestGateway

@Suite("Names, as legacy clients ask for them", .timeLimit(.minutes(5)))
struct NamingTests {
    private let store = InMemoryTupleStore()

    private var names: NamingSpace {
        NamingSpace(store: store, sharedDoor: "http://here:8002", servers: { [("a", "http://here:7480")] })
    }

    private func registration(of name: String = "alice", at port: Int = 8011, renewal: Duration = .seconds(10))
        -> Registration
    {
        Registration(
            store: store, name: name, start: "druby://here", adapter: "http://here:\(port)", renewal: renewal)
    }

    private func adaptor(of name: String) -> Template {
        Template([.literal(.string(name)), .literal("adapter"), .type(.string)])
    }

    private func isRegistered(_ name: String, at port: Int) async throws -> Bool {
        try await names.read(adaptor(of: name), timeout: .none)
            == Tuple([.string(name), "adapter", .string("http://here:\(port)")])
    }

    @Test("An adaptor is found by name only while it runs, also by a read that was already waiting")
    func registered() async throws {
        let waiting = Task { try await names.read(adaptor(of: "alice"), timeout: .forever) }
        try await eventually("somebody waits") { await store.waiterCount > 0 }
        let running = Task { await registration().run() }
        #expect(try await waiting.value?.fields.last == "http://here:8011")
        #expect(
            try await names.read(Template([.any, .literal("start"), .any]), timeout: .none)?.fields.last
                == "druby://here")
        #expect(try await names.readAll(Template([.any, .any, .any])).count == 3, "two of alice, and a server")
        running.cancel()
        await running.value
        #expect(try await names.read(adaptor(of: "alice"), timeout: .none) == nil)
    }

    @Test("An expired registration returns while its adaptor runs, and a later run replaces it")
    func leases() async throws {
        let first = Task { await registration(renewal: .milliseconds(5)).run() }
        try await eventually("it is there") { try await isRegistered("alice", at: 8011) }
        let found = try await store.read(
            adaptor(of: "alice"), from: "names", timeout: .none, consistency: .linearizable)
        // As when the cluster was without it for longer than the lease.
        _ = try await store.take(try #require(found.tuple).id, from: "names")
        try await eventually("it is there again") { try await isRegistered("alice", at: 8011) }
        let second = Task { await registration(at: 8012).run() }
        try await eventually("the later one is found") { try await isRegistered("alice", at: 8012) }
        #expect(try await store.count(adaptor(of: "alice"), in: "names").count == 1)
        for running in [first, second] {
            running.cancel()
            await running.value
        }
    }

    @Test("The map of users always names one shared address, whatever clients take or write")
    func users() async throws {
        let template = Template([.literal("users"), .any])
        let map = Value.map([.init(key: "everyone", value: "http://here:8002")])
        #expect(try await names.read(template, timeout: .none) == Tuple(["users", map]))
        let held = try await names.take(template, timeout: .none)
        #expect(held?.stored.tuple == Tuple(["users", map]))
        try await names.write(Tuple(["users", .map([.init(key: "bob", value: "http://elsewhere")])]))
        #expect(try await names.readAll(template) == [Tuple(["users", map])])
    }

    @Test("A client can remove its own registration, but not an adaptor's")
    func ownRegistrations() async throws {
        let running = Task { await registration().run() }
        defer { running.cancel() }
        try await eventually("alice is there") { try await isRegistered("alice", at: 8011) }
        #expect(try await names.take(adaptor(of: "alice"), timeout: .none) != nil)
        #expect(try await isRegistered("alice", at: 8011))
        try await names.write(Tuple(["carol", "adapter", "http://here:9"]))
        #expect(try await isRegistered("carol", at: 9))
        #expect(try await names.take(adaptor(of: "carol"), timeout: .none) != nil)
        #expect(try await names.read(adaptor(of: "carol"), timeout: .none) == nil)
    }

    @Test("Servers that the cluster hears of are found by name")
    func servers() async throws {
        #expect(
            try await names.read(Template([.literal("a"), .literal("server"), .any]), timeout: .none)?.fields.last
                == "http://here:7480")
        #expect(try await names.read(Template([.literal("b"), .literal("server"), .any]), timeout: .none) == nil)
    }
}
