import StarlingClient
import Testing

@Suite("Taking typed tuples", .timeLimit(.minutes(5)))
struct TakingTests {
    private struct Broken: Error {}

    /// Works on one thing after the other, as an actor does: the closures run in it.
    private actor Worker {
        private(set) var sum = 0

        func work(in space: Space) async throws -> Bool {
            let done: Void? = try await space.take("add", .any(Int.self)) { _, number in
                sum += number
            }
            return done != nil
        }
    }

    @Test(
        "A held tuple is removed when the work succeeds, and put back when it fails",
        arguments: Place.allCases)
    func closures(_ place: Place) async throws {
        try await place.withSpace { space in
            for number in 1...3 { try await space.write("add", number) }
            await #expect(throws: Broken.self) {
                try await space.take("add", .any(Int.self)) { _, number in
                    #expect(number == 1)
                    #expect(try await space.count("add", 1) == 0, "it is not held")
                    throw Broken()
                }
            }
            #expect(try await space.read("add", .any(Int.self))?.1 == 1)
            let doubled = try await space.take("add", .any(Int.self)) { $1 * 2 }
            #expect(doubled == 2)
            let worker = Worker()
            while try await worker.work(in: space) {}
            #expect(await worker.sum == 5)
            #expect(try await space.take("add", .any(Int.self)) { _, number in number } == nil)
        }
    }

    @Test("A held tuple returns when its task is cancelled", arguments: Place.allCases)
    func cancelledWork(_ place: Place) async throws {
        try await place.withSpace { space in
            try await space.write("add", 1)
            let (started, start) = AsyncStream<Void>.makeStream()
            let task = Task {
                try await space.take("add", .any(Int.self)) { _, _ in
                    start.finish()
                    try await Task.sleep(for: .seconds(3_600))
                }
            }
            for await _ in started {}
            #expect(try await space.read("add", .any) == nil)
            task.cancel()
            await #expect(throws: CancellationError.self) { try await task.value }
            #expect(try await space.read("add", .any(Int.self))?.1 == 1)
        }
    }

    @Test("a held tuple is nobody else's until it is released, and gone once acknowledged", arguments: Place.allCases)
    func holding(_ place: Place) async throws {
        try await place.withSpace { space in
            let id = try await space.write("add", 1).id
            let first = try #require(try await space.hold("add", .any(Int.self)))
            #expect(first.id == id && first.fields.1 == 1)
            #expect(try await space.hold("add", .any(Int.self)) == nil)
            #expect(try await space.remove(id) == false)
            await first.release()
            let second = try #require(try await space.hold("add", .any(Int.self)))
            #expect(second.id == id)
            await second.acknowledge()
            #expect(try await space.count("add", .any) == 0)
        }
    }
}
