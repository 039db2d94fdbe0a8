import ByteCoding
import Testing
@testable import TupleSpace

@Suite("Tuples that are read from their encoding")
struct EncodedFieldsTests {
    /// Has only the default, which reads pages.
    private struct Paged: SharedTupleStore, TupleStoreWrapper {
        let inner: InMemoryTupleStore
        var base: any TupleStore { inner }
        func acting(as credential: Credential) -> any TupleStore { inner.acting(as: credential) }
    }

    @Test("are the same as those found by paging, and only those that the caller may read")
    func same() async throws {
        let store = InMemoryTupleStore()
        for number in 0..<2_500 {
            let owner = Value.string(["ann", "bob"][number % 2])
            let rest: [[Value]] = [[], [.int(Int64(number))], [.bool(true), .string("x")], [.null, .null, .null]]
            let space = number.isMultiple(of: 7) ? "other" : "s"
            _ = try await store.write(Tuple([owner] + rest[number % 4]), to: space, key: nil)
        }
        let held = try await store.take(Template([.any, .any]), from: "s", timeout: .none, key: nil)
        _ = try await store.acting(as: .operator).setPolicy(Policy(read: Rule([[.fieldIsCaller(0)]])), of: "s")
        for (name, isSome) in [("ann", true), ("bob", true), ("eve", false)] {
            let own = Credential.user(name)
            var (found, paged) = ([UInt64: Tuple](), [UInt64: Tuple]())
            var last: UInt64 = 0
            try await store.forEachTuple(in: "s", fields: 2...3, as: own) { id, fields in
                #expect(id.rawValue > last && (2...3).contains(fields.count))
                (last, found[id.rawValue]) = (id.rawValue, fields.decoded)
            }
            try await Paged(inner: store).forEachTuple(in: "s", fields: 2...3, as: own) {
                paged[$0.rawValue] = $1.decoded
            }
            #expect(found == paged && found.isEmpty != isSome)
            #expect(found.values.allSatisfy { $0.fields[0] == .string(name) })
        }
        await held?.release()
        _ = try await store.acting(as: .operator).setPolicy(Policy(read: .nobody), of: "s")
        await #expect(throws: Failure.self) {
            try await store.forEachTuple(in: "s", fields: 1...4, as: .user("ann")) { _, _ in }
        }
    }

    @Test("have fields that are read one by one")
    func fields() async throws {
        let store = InMemoryTupleStore()
        let tuple = Tuple([.string("a"), .int(-7), .list([.int(1), .string("b")]), .string("é")])
        _ = try await store.write(tuple, to: "s", key: nil)
        try await store.forEachTuple(in: "s", fields: 4...4, as: .anonymous) { _, fields in
            var rest = fields
            #expect(rest.nextInt() == nil && rest.nextString().map { String(decoding: $0, as: UTF8.self) } == "a")
            #expect(rest.nextString() == nil && rest.nextInt() == -7 && rest.next().count > 4)
            #expect(rest.nextString().map { String(decoding: $0, as: UTF8.self) } == "é" && fields.decoded == tuple)
        }
    }

    @Test("have texts that are found by their bytes")
    func texts() {
        var (numbers, random) = (TextNumbers(), SplitMix(seed: 5))
        let texts = Set((0..<5_000).map { _ in (0..<random.below(12)).map { _ in UInt8(97 + random.below(3)) } })
        for (number, text) in zip(Int32(0)..., texts) {
            text.withUnsafeBytes { text in
                #expect(numbers[text] == nil)
                numbers.add(text, number)
            }
        }
        for (number, text) in zip(Int32(0)..., texts) { text.withUnsafeBytes { #expect(numbers[$0] == number) } }
    }
}
