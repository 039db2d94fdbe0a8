import Testing
import TupleSpace

@Suite("Tuples that are looked up by id")
struct FindingTests {
    /// Leaves it to one question for each.
    private struct OneByOne: SharedTupleStore, TupleStoreWrapper {
        let inner: InMemoryTupleStore
        var base: any TupleStore { inner }
        func acting(as credential: Credential) -> any TupleStore { inner.acting(as: credential) }
    }

    private static let shape = Template([.type(.string), .type(.string)])

    /// Tuples of ann and bob, of which one is gone, one held, one in another space and one of another shape.
    private func fill(_ store: InMemoryTupleStore) async throws -> [TupleID] {
        var ids: [TupleID] = []
        for (space, fields) in [
            ("a", ["ann", "1"]), ("a", ["bob", "2"]), ("a", ["gone", "3"]), ("a", ["held", "4"]), ("b", ["ann", "5"]),
            ("a", ["ann", "6", "more"]), ("a", ["ann", "7"]),
        ] {
            ids.append(try await store.write(Tuple(fields.map { .string($0) }), to: space, key: nil).id)
        }
        func named(_ name: String) -> Template { Template([.literal(.string(name)), .any]) }
        _ = try await store.takeAll(named("gone"), from: "a", page: Page(limit: 1))
        _ = try await store.take(named("held"), from: "a", timeout: .none, key: nil)
        return ids.reversed() + [TupleID(1), ids[0], TupleID(.max)]
    }

    @Test("match the results of one query per id, in order, for every caller")
    func sameAsOneByOne() async throws {
        let store = InMemoryTupleStore()
        let ids = try await fill(store)
        func compare(_ expected: Int, as credential: Credential) async throws {
            let found = try await store.find(ids, matching: Self.shape, in: "a", as: credential)
            let others = try await OneByOne(inner: store).find(ids, matching: Self.shape, in: "a", as: credential)
            #expect(found == others)
            #expect(found.count { $0 != nil } == expected, "as \(credential)")
        }
        for credential in [Credential.anonymous, .user("ann")] { try await compare(4, as: credential) }
        let own = Policy(read: Rule([[.fieldIsCaller(0)]]))
        _ = try await store.acting(as: .operator).setPolicy(own, of: "a")
        try await compare(3, as: .user("ann"))
        try await compare(1, as: .user("bob"))
        try await compare(0, as: .anonymous)
    }

    @Test("are refused if the caller may not read the space, or has an unknown token")
    func refusal() async throws {
        let store = InMemoryTupleStore()
        let ids = try await fill(store)
        _ = try await store.acting(as: .operator).setPolicy(Policy(read: .signedIn), of: "a")
        let stranger = Credential.token(try #require(TokenDigest(String(repeating: "0", count: 64))))
        for (credential, code) in [(Credential.anonymous, Failure.Code.notAllowed), (stranger, .unknownToken)] {
            await #expect {
                try await store.find(ids, matching: Self.shape, in: "a", as: credential)
            } throws: {
                ($0 as? Failure)?.code == code
            }
        }
    }

    @Test("are all returned, however large they are in total")
    func large() async throws {
        let store = InMemoryTupleStore()
        let text = String(repeating: "x", count: 900_000)
        var ids: [TupleID] = []
        for number in 0..<7 {
            ids.append(try await store.write(Tuple([.string("\(number)"), .string(text)]), to: "a", key: nil).id)
        }
        let found = try await store.find(ids, matching: Self.shape, in: "a", as: .anonymous)
        #expect(found.map { $0?.id } == ids)
    }
}
