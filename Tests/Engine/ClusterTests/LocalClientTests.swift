import ClientProtocol
import Replica
import Synchronization
import Testing
import TupleSpace

@testable import Cluster

@Suite("The gateways' client")
struct LocalClientTests {
    @Test("The awaited command carries a take's acknowledgement, even if another one did", arguments: [0, 300])
    func acknowledgement(olderOnes: Int) async throws {
        let inbox = try ReplicaInbox()
        let client = LocalClient(inbox: inbox)
        let take = client.state.withLock { state in
            var session = ClientSession(SessionID(1))
            // The oldest command waits, so the numbers behind it are told one by one.
            _ = session.begin()
            let older = (0..<olderOnes).map { _ in session.begin().sequence }
            let take = session.begin()
            for sequence in older { session.acknowledge(sequence) }
            // A request that began in the middle of the acknowledgement, and will not arrive.
            session.acknowledge(take.sequence)
            _ = session.begin()
            state.session = session
            return take
        }
        let acknowledgement = Task { await client.acknowledge(take) }
        var items: [ReplicaInbox.Message] = []
        while items.isEmpty {
            inbox.takeAll(into: &items)
            await Task.yield()
        }
        guard case .command(let token, let header, _)? = items.first else {
            Issue.record("something else was sent")
            return
        }
        #expect(header.acknowledged.contains(take.sequence))
        client.deliver(token.rawValue, LocalClient.Answer(reply: .done, position: Position(index: 1, ordinal: 0)))
        await acknowledgement.value
    }

    @Test("After an unknown outcome, only a command that may hold a tuple is sent again", arguments: [true, false])
    func unknownOutcome(holds: Bool) throws {
        var state = LocalClient.State()
        state.session = ClientSession(SessionID(1))
        let begun = state.begin([], for: holds ? .hold : .reply, as: "", nil)
        let command = try #require(begun).command
        state.replied(.failed(Failure(.outcomeUnknown, "too slow")), to: command)
        #expect(state.askAgain.count == (holds ? 1 : 0))
        #expect(state.session?.isAcknowledged(command.header.sequence) == !holds)
    }
}
