import ByteCoding
import ClientProtocol
import Testing
import TupleSpace

@Suite("The session ledger")
struct SessionLedgerTests {
    private func ledger() -> SessionLedger { SessionLedger(session: SessionID(1)) }

    private func header(_ sequence: UInt64, below: UInt64, _ acknowledged: [UInt64] = []) -> CommandHeader {
        CommandHeader(
            session: SessionID(1), sequence: sequence, acknowledgedBelow: below, acknowledged: acknowledged)
    }

    @Test("With one command at a time, the floor alone acknowledges everything")
    func oneAtATime() {
        var ledger = ledger()
        for sequence in UInt64(1)...100 {
            #expect(ledger.begin() == header(sequence, below: sequence))
            ledger.answered(sequence)
            ledger.acknowledge(sequence)
        }
        #expect(ledger.unacknowledgedCount == 0)
    }

    @Test("Numbers after a waiting command are acknowledged singly, and once")
    func singles() {
        var ledger = ledger()
        for _ in 1...4 { _ = ledger.begin() }
        ledger.acknowledge(3)
        ledger.acknowledge(2)
        #expect(ledger.begin() == header(5, below: 1, [2, 3]))
        #expect(ledger.begin().acknowledged.isEmpty)
        ledger.acknowledge(1)
        #expect(ledger.begin() == header(7, below: 4))
    }

    @Test("Acknowledgements of an abandoned command are sent again, unless the floor has passed them")
    func abandoned() {
        var ledger = ledger()
        for _ in 1...3 { _ = ledger.begin() }
        ledger.acknowledge(2)
        ledger.acknowledge(3)
        let carrier = ledger.begin()
        #expect(carrier.acknowledged == [2, 3])
        ledger.abandoned(carrier.sequence)
        #expect(ledger.begin().acknowledged == [2, 3])
        ledger.answered(5)
        ledger.abandoned(5)
        #expect(ledger.begin().acknowledged.isEmpty, "its answer had come")
    }

    @Test("The last command repeats all acknowledgements that may not have arrived")
    func last() {
        var ledger = ledger()
        for _ in 0..<400 { _ = ledger.begin() }
        for sequence in UInt64(2)...400 { ledger.acknowledge(sequence) }
        #expect(ledger.begin().acknowledged.count == SessionLedger.singlesPerCommand)
        #expect(ledger.begin(isLast: true).acknowledged == Array(2...400))
    }

    @Test("The last command carries at most a window of acknowledgements, and prefers those never sent")
    func lastIsBounded() {
        var ledger = ledger()
        let count = UInt64(Limits.sessionWindow)
        for _ in 0..<count { _ = ledger.begin() }
        for sequence in 2...count { ledger.acknowledge(sequence) }
        // These take along all that, and their answers do not come.
        for _ in 1...64 { _ = ledger.begin() }
        #expect(!ledger.hasUntoldSingles)
        for sequence in count + 1...count + 64 { ledger.acknowledge(sequence) }
        let told = ledger.begin(isLast: true).acknowledged
        #expect(told.count == Limits.sessionWindow && told.suffix(64).elementsEqual(count + 1...count + 64))
    }

    @Test("the window is full at its limit, and acknowledging makes room")
    func window() {
        var ledger = ledger()
        for _ in 0..<Limits.sessionWindow {
            #expect(!ledger.isFull)
            _ = ledger.begin()
        }
        #expect(ledger.isFull)
        ledger.acknowledge(100)
        #expect(!ledger.isFull)
    }

    @Test("numbers never given out cannot be acknowledged")
    func unknown() {
        var ledger = ledger()
        _ = ledger.begin()
        ledger.acknowledge(2)
        ledger.acknowledge(0)
        ledger.acknowledge(.max)
        #expect(ledger.floor == 1 && ledger.unacknowledgedCount == 1)
    }

    /// A naive model of the acknowledgements that a server knows.
    private struct Server {
        var below: UInt64 = 0
        var single: Set<UInt64> = []
        mutating func hear(_ ticket: CommandHeader) {
            below = max(below, ticket.acknowledgedBelow)
            single.formUnion(ticket.acknowledged)
        }
        func knows(_ sequence: UInt64) -> Bool { sequence < below || single.contains(sequence) }
    }

    @Test(
        "In any order of events, the server learns of all acknowledgements and of nothing else",
        arguments: 0..<50)
    func properties(seed: Int) {
        var chance = SplitMix(seed: UInt64(seed))
        var ledger = ledger()
        var server = Server()
        var acknowledged: Set<UInt64> = []
        var inFlight: [CommandHeader] = []
        for _ in 0..<2_000 {
            switch Int.random(in: 0..<5, using: &chance) {
            case 0, 1:
                guard !ledger.isFull else { continue }
                let ticket = ledger.begin()
                #expect(ticket.acknowledged.count <= SessionLedger.singlesPerCommand)
                #expect(ticket.acknowledged == ticket.acknowledged.sorted())
                #expect(ticket.acknowledged.allSatisfy { acknowledged.contains($0) && $0 >= ticket.acknowledgedBelow })
                #expect((1..<ticket.acknowledgedBelow).allSatisfy { acknowledged.contains($0) })
                inFlight.append(ticket)
            case 2:
                guard let ticket = inFlight.randomElement(using: &chance) else { continue }
                inFlight.removeAll { $0 == ticket }
                server.hear(ticket)
                ledger.answered(ticket.sequence)
            case 3:
                guard !inFlight.isEmpty, Int.random(in: 0..<8, using: &chance) == 0 else { continue }
                ledger.abandoned(inFlight.removeFirst().sequence)
            default:
                let sequence = UInt64.random(in: 1...ledger.nextSequence, using: &chance)
                if sequence < ledger.nextSequence { acknowledged.insert(sequence) }
                ledger.acknowledge(sequence)
            }
            #expect(ledger.unacknowledgedCount == Int(ledger.nextSequence) - 1 - acknowledged.count)
        }
        settle(&ledger, &server, inFlight)
        for sequence in 1..<ledger.nextSequence {
            #expect(ledger.isAcknowledged(sequence) == acknowledged.contains(sequence))
            #expect(server.knows(sequence) == acknowledged.contains(sequence))
        }
    }

    /// All arrives, and enough further commands to tell the rest.
    private func settle(_ ledger: inout SessionLedger, _ server: inout Server, _ inFlight: [CommandHeader]) {
        for ticket in inFlight { server.hear(ticket) }
        repeat { server.hear(ledger.begin()) } while ledger.hasUntoldSingles
    }
}
