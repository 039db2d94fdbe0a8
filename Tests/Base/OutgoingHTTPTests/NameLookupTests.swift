@testable import OutgoingHTTP
import Foundation
import Synchronization
import Testing
import WebBasics

@Suite("DNS lookups")
struct NameLookupTests {
    @Test("Slow lookups leave room for names that resolved at once last time")
    func slowNames() async throws {
        let asked = Mutex(0)
        let answer = DispatchSemaphore(value: 0)
        let found = try #require(IPAddress("192.0.2.1"))
        let lookup = NameLookup { name in
            guard name.hasPrefix("slow") else { return [found] }
            asked.withLock { $0 += 1 }
            answer.wait()
            return []
        }
        #expect(await lookup.addresses(of: "push.example") == [found])
        let room = NameLookup.limit - NameLookup.limit / 4
        await withTaskGroup(of: Void.self) { group in
            for number in 0..<room { group.addTask { _ = await lookup.addresses(of: "slow\(number).example") } }
            while asked.withLock({ $0 }) < room { try? await Task.sleep(for: .milliseconds(2)) }
            let impatient = Task { await lookup.addresses(of: "slow.example") }
            let patient = Task { await lookup.addresses(of: "new.example") }
            #expect(await lookup.addresses(of: "push.example") == [found])
            impatient.cancel()
            #expect(await impatient.value == [])
            for _ in 0..<room { answer.signal() }
            #expect(await patient.value == [found])
        }
        #expect(asked.withLock { $0 } == room, "a question is asked though nobody waits for the answer")
    }

    @Test("A lookup that gets no thread fails, and releases its slot", .timeLimit(.minutes(1)))
    func noThreads() async throws {
        let hasThreads = Atomic(false)
        let found = try #require(IPAddress("192.0.2.1"))
        let lookup = NameLookup { _ in
            [found]
        } start: { body in
            guard hasThreads.load(ordering: .sequentiallyConsistent) else { return false }
            body()
            return true
        }
        for _ in 0...NameLookup.limit { #expect(await lookup.addresses(of: "push.example") == []) }
        hasThreads.store(true, ordering: .sequentiallyConsistent)
        #expect(await lookup.addresses(of: "push.example") == [found])
    }
}
