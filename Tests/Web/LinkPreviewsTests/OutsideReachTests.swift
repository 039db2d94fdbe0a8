import Testing

@testable import LinkPreviews

@Suite("Unreachable sites")
struct OutsideReachTests {
    @Test("are reported to operators once an hour, and only if no other site responds")
    func silence() {
        var (reach, now) = (OutsideReach(), ContinuousClock.now)
        func fail(_ sites: Range<Int>) -> Int {
            sites.count { reach.note("\($0).example", hasAnswered: false, at: now) }
        }
        #expect(fail(0..<4) + fail(0..<4) == 0)
        #expect(reach.note("a.example", hasAnswered: true, at: now) == false)
        #expect(fail(0..<4) == 0)
        #expect(fail(4..<100) == 1)
        now += .seconds(3_600)
        #expect(fail(0..<2) == 1)
    }
}
