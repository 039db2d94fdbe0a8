import Testing
import TupleSpace

@testable import Federation

/// One server after another would be too slow if a thousand people of one server move here.
@Suite("Answers to follows")
struct CourierAnswersTests {
    private static let start: UInt64 = 1_797_753_600_000
    private static let minute: UInt64 = 60_000

    private struct Everybody: Recipients {
        func hosts(for act: OutgoingAct) -> Set<String> { ["b"] }
        func isRecipient(_ host: String, of act: OutgoingAct) -> Bool { host == "b" }
    }

    private func id(_ number: Int) -> UInt64 { Self.start << 16 + UInt64(number) }

    /// - person: nil for a post.
    private func act(_ number: Int, _ action: OutgoingAct.Action = .accept, to person: String?) -> OutgoingAct {
        var act = OutgoingAct(
            person == nil ? .post : action, by: "ada", isByServer: true, id: id(number), object: UInt64(number))
        act.to = [person].compactMap { $0 }
        return act
    }

    private func begin(_ courier: inout Courier, at time: UInt64 = start) -> [Int] {
        courier.begin(at: time, Everybody()).map { Int($0.act.id - id(0)) }
    }

    /// - status: 0 if the server does not answer.
    private func finish(_ courier: inout Courier, _ number: Int, _ status: Int = 202, at time: UInt64 = start) {
        guard let act = courier.acts[id(number)] else { return }
        courier.finish(.deliver(act, to: "b"), status == 0 ? .silence : .answered(status: status), at: time)
    }

    @Test("several people are answered together, and a later post waits for them")
    func together() {
        let acts = [act(1, to: "x"), act(2, to: "y"), act(3, to: "z"), act(4, to: nil)]
        var courier = Courier(acts, [], [])
        #expect(begin(&courier) == [1, 2, 3])
        finish(&courier, 2)
        finish(&courier, 3, 500)
        #expect(begin(&courier).isEmpty)
        // If this server died now, the next one would send all of them again.
        _ = courier.record(at: Self.start)
        courier.recorded(true)
        #expect(courier.position < id(1))
        finish(&courier, 1)
        #expect(begin(&courier) == [3])
        finish(&courier, 3)
        #expect(begin(&courier) == [4])
        finish(&courier, 4)
        _ = courier.record(at: Self.start)
        courier.recorded(true)
        #expect(courier.position == id(4) && courier.hosts.isEmpty)
    }

    @Test("two answers to one person keep their order")
    func order() {
        var courier = Courier([act(1, to: "x"), act(2, .reject, to: "x")], [], [])
        #expect(begin(&courier) == [1])
        finish(&courier, 1)
        #expect(begin(&courier) == [2])
    }

    @Test("follows of different people go together, too, and what concerns the same two keeps its order")
    func follows() {
        let acts = [act(1, .follow, to: "x"), act(2, .undoFollow, to: "y"), act(3, .undoFollow, to: "x")]
        var courier = Courier(acts, [], [])
        #expect(begin(&courier) == [1, 2])
        for number in 1...2 { finish(&courier, number) }
        #expect(begin(&courier) == [3])
    }

    @Test("a thousand people of one server are answered eight at a time")
    func many() {
        var courier = Courier((1...1_000).map { act($0, to: "\($0)") }, [], [])
        var (rounds, sent) = (0, Set<Int>())
        while case let begun = begin(&courier), !begun.isEmpty {
            rounds += 1
            for number in begun {
                #expect(sent.insert(number).inserted)
                finish(&courier, number)
            }
        }
        #expect(sent.count == 1_000 && rounds <= 1_000 / FederationLimits.followsAtOnce + 10)
    }

    @Test("a server that does not answer gets single tries until it does")
    func silence() {
        var courier = Courier((1...20).map { act($0, to: "\($0)") }, [], [])
        for number in begin(&courier) { finish(&courier, number, 0) }
        let later = Self.start + 2 * Self.minute
        #expect(begin(&courier, at: later) == [1])
        finish(&courier, 1, at: later)
        #expect(begin(&courier, at: later).count == FederationLimits.followsAtOnce)
    }
}
