import BlogModel
import Testing
import TupleSpace

@Suite("Times and spans")
struct WallTimeTests {
    private let noon = WallTime(milliseconds: 1_772_625_600_000)

    @Test("never become negative")
    func saturation() {
        let later = noon + .hours(1)
        #expect(noon - .days(100_000) == .epoch)
        #expect(later.since(noon) == .minutes(60))
        #expect(noon.since(later) == .zero)
        #expect(noon.distance(to: later) == .hours(1))
        #expect(TimeSpan.hours(1) - .days(1) == .zero)
        #expect(TimeSpan(Duration.seconds(-1)) == .zero)
    }

    @Test("round down to whole units")
    func units() {
        #expect(WallTime(dayNumber: noon.dayNumber) == noon - .hours(12))
        #expect(TimeSpan.days(1).milliseconds == 86_400_000)
        #expect(TimeSpan.milliseconds(119_999).wholeMinutes == 1)
    }

    @Test("are stored and printed as milliseconds")
    func storedForms() {
        #expect(MemoryLayout<WallTime>.stride == 8)
        #expect("\(noon)" == "1772625600000")
        #expect(WallTime(digits: "1772625600000") == noon)
        #expect(Value.time(noon) == .int(1_772_625_600_000))
        #expect(Value.time(.distantFuture) == .int(.max))
        #expect(Value.int(-1).time == nil)
    }
}
