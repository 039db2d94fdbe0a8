import Testing

@testable import HTTPServer

@Suite("Checks of liveness")
struct RecentLivenessTests {
    private let recent = RecentLiveness()
    private let start = ConnectionTime.now

    /// Whether the server counts as alive after some time, if the replica thread would give this answer now.
    private func isAlive(after delay: Duration, answer: Bool) async -> Bool {
        await recent.check(at: start + delay) { HealthCheck(name: "replica-thread", isOK: answer, detail: "") }.isOK
    }

    @Test("share one answer for a moment, and then ask again")
    func sharing() async {
        #expect(await isAlive(after: .zero, answer: true))
        #expect(await isAlive(after: RecentLiveness.lifetime - .milliseconds(1), answer: false))
        #expect(await !isAlive(after: RecentLiveness.lifetime, answer: false))
    }

    @Test("never repeat a failure")
    func recovery() async {
        #expect(await !isAlive(after: .zero, answer: false))
        #expect(await isAlive(after: .milliseconds(1), answer: true))
    }
}
