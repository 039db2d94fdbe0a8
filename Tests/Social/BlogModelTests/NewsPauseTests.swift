import Testing
import TupleSpace

@testable import BlogModel

@Suite("The pause after an event's news")
struct NewsPauseTests {
    private let start = WallTime.epoch + .days(20_000)

    private func pause(
        after change: EventNews.Change, by name: AccountName = "ann", _ former: NewsPause?, at span: TimeSpan
    )
        -> NewsPause
    {
        NewsPause(after: change, of: TupleID(1), by: name, during: former, at: start + span)
    }

    @Test("holds changes until its end, except for the first one by another person")
    func holding() {
        let first = pause(after: .moved, nil, at: .zero)
        let second = pause(after: .postponed, first, at: .seconds(119))
        #expect(!first.holdsChange && second.holdsChange)
        // A held change does not lengthen the pause.
        #expect(second.isOver(at: start + NewsPause.length))
        #expect(!pause(after: .moved, second, at: NewsPause.length).holdsChange)
        #expect(!pause(after: .moved, by: "bob", second, at: .seconds(119)).holdsChange)
    }

    @Test("ends if the clock is put back")
    func wrongClock() {
        let first = pause(after: .moved, nil, at: .zero)
        #expect(!first.isOver(at: start - .seconds(1)) && first.isOver(at: start - .hours(1)))
    }
}
