import TupleJSON
import TupleSpace

/// The names for which legacy clients ask a naming server: `(NAME, "adapter", uri)` for every running adaptor, and `("users", {name: uri})`.
///
/// Legacy clients write a post to every address in `users`, because each user once had a separate tuplespace. Here, all users share one. So the map
/// has a single entry, an adaptor that belongs to no single user, and a post is written once.
struct NamingSpace: AdaptorSpace {
    /// The space with the adaptors' registrations. See `Registration`.
    static let registrations = "names"
    /// The space for tuples that clients write. Clients can also take them.
    static let clientsOwn = "names/clients"
    /// The lease of these tuples. Nobody renews it.
    static let clientsLeaseMilliseconds: UInt64 = 3_600_000

    let store: any TupleStore
    let sharedDoor: String
    let servers: @Sendable () async throws -> [(name: String, uri: String)]

    private var users: Tuple {
        Tuple([.string("users"), .map([.init(key: "everyone", value: .string(sharedDoor))])])
    }

    /// Tuples that are part of the response, but are in no space.
    private func derived(_ template: Template) async throws -> [Tuple] {
        var tuples = template.matches(users) ? [users] : []
        guard template.fields.count == 3, template.fields[1].matches(.string("server")) else { return tuples }
        for server in try await servers() {
            let tuple = Tuple([.string(server.name), .string("server"), .string(server.uri)])
            if template.matches(tuple) { tuples.append(tuple) }
        }
        return tuples
    }

    /// Stores a client's tuple. An updated map of users is ignored, because the map here is always complete.
    func write(_ tuple: Tuple) async throws {
        if tuple.fields.count == 2, tuple.fields[0] == .string("users") { return }
        _ = try await store.write(tuple, to: Self.clientsOwn, lease: Self.clientsLeaseMilliseconds)
    }

    func take(_ template: Template, timeout: Timeout) async throws -> HeldTuple? {
        guard let tuple = try await find(template, timeout, takes: true) else { return nil }
        // Nothing is held. Registrations stay in their space, and a client whose own tuple is lost writes it again.
        return HeldTuple(
            stored: StoredTuple(id: TupleID(0), tuple: tuple), position: Position(index: 0, ordinal: 0),
            acknowledge: {}, release: {})
    }

    func read(_ template: Template, timeout: Timeout) async throws -> Tuple? {
        try await find(template, timeout, takes: false)
    }

    func readAll(_ template: Template) async throws -> [Tuple] {
        var tuples = try await derived(template)
        for space in [Self.registrations, Self.clientsOwn] {
            tuples += try await store.allTuples(template, in: space)
        }
        return tuples
    }

    private func find(_ template: Template, _ timeout: Timeout, takes: Bool) async throws -> Tuple? {
        if let tuple = try await derived(template).first { return tuple }
        let wanted = Transaction.TemplateExpression(template.fields.map { .plain($0) })
        let registered = Transaction.Alternative(.read(space: Self.registrations, wanted))
        let own = Transaction.Alternative(
            takes ? .take(space: Self.clientsOwn, wanted) : .read(space: Self.clientsOwn, wanted))
        let transaction = Transaction(takes ? [own, registered] : [registered, own], timeout: timeout)
        guard case .found(let stored, _)? = try await store.run(transaction).done?.results.first else { return nil }
        return stored.tuple
    }
}
