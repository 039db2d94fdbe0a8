import Testing

@testable import starling

@Suite("The status just after an election")
struct RecentStatusTests {
    @Test("A status without a leader is requested again, but only once")
    func askingAgain() async throws {
        let without = #"{"cluster_id": "1", "server": "a", "members": []}"#
        let with = #"{"cluster_id": "1", "server": "a", "members": [], "leader": "a"}"#
        for answers in [[with], [without, with], [without, without]] {
            var rest = answers[...]
            let shown = try await ClusterStatusCommand.recentStatus { rest.popFirst() ?? "" }
            #expect(shown == answers.last && rest.isEmpty)
        }
    }
}
