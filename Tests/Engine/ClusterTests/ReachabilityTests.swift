import Testing

@testable import Cluster

@Suite("Which members are reachable")
struct ReachabilityTests {
    @Test("A server that has just started does not call a member unreachable that it has not heard yet")
    func afterStart() {
        #expect(StatusBoard.isReachable(silence: nil, uptime: 1_500))
        #expect(!StatusBoard.isReachable(silence: nil, uptime: 10_000))
        #expect(StatusBoard.isReachable(silence: 200, uptime: 1_500))
        #expect(!StatusBoard.isReachable(silence: 1_200, uptime: 1_500))
    }
}
