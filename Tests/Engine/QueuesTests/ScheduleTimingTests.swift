import TestZones
import Testing

@testable import Queues
@testable import TupleSpace

/// One schedule in a cluster whose servers have different tables.
private struct Story {
    static let hour: UInt64 = 3_600_000
    /// Midnight in UTC.
    static let start: UInt64 = 20_830 * 24 * hour

    var state: ScheduleState
    var now: UInt64 = start + 6 * hour
    var runs: [UInt64] = []

    init(_ cron: String, setBy zones: TestZones) throws {
        state = ScheduleState(queue: "q", id: TupleID(1), name: "s", cron: cron, zone: TestZones.name)
        tick(try CronSchedule(cron, zone: state.zone, tables: zones.tables).next(after: now))
    }

    private mutating func tick(_ due: UInt64) { state.ticks = [.init(id: TupleID(2), due: due, written: now)] }

    /// Lets the servers repair the schedule, and expects that they come to an end.
    mutating func keep(_ servers: [TestZones]) throws {
        for round in 0..<4 {
            for zones in servers {
                guard let repair = try ScheduleTiming(state, at: now, tables: zones.tables).repair?.arguments else {
                    continue
                }
                #expect(round < 3)
                let due = UInt64(try #require(repair.int("due")))
                if due != state.ticks.first?.due { tick(due) }
                guard let local = repair.int("local"), let edition = repair.string("edition") else { continue }
                state.mark = .init(due: due, local: UInt64(local), edition: edition)
            }
            now += 10_000
        }
    }

    mutating func run(at zones: TestZones) throws {
        now = max(now, state.ticks[0].due) + 20
        runs.append((now - Self.start) / Self.hour)
        tick(try ScheduleTiming(state, at: now, tables: zones.tables).next(after: state.ticks[0]))
    }
}

@Suite("A schedule whose zone gets new rules")
struct ScheduleTimingTests {
    private let old: TestZones

    init() throws { old = try TestZones("OLD8", version: "2025b") }

    @Test(
        "runs once at each local time, whichever server runs it, also if no local time was recorded",
        arguments: [7, 9] as [UInt64], [[7], [7, 8], [9, 10, 11, 12], [6, 18]] as [[UInt64]])
    func localTimes(behind: UInt64, hours: [UInt64]) throws {
        let new = try TestZones("NEW\(behind)", version: "2026f")
        let expected: [UInt64] = [24, 48].flatMap { (day: UInt64) in hours.map { day + $0 + behind } }
        for isRecorded in [false, true] {
            for takers in [[old], [new], [old, new]] {
                var story = try Story("0 \(hours.map { "\($0)" }.joined(separator: ",")) * * *", setBy: old)
                for _ in hours { try story.run(at: old) }
                if isRecorded { try story.keep([old]) } else { story.now += 10_000 }
                story.runs = []
                for turn in expected.indices {
                    try story.keep(turn == 0 ? [new, old] : [old, new])
                    try story.run(at: takers[turn % takers.count])
                }
                #expect(story.runs == expected)
            }
        }
    }

    @Test("does not repeat a run that came early, before any repair")
    func early() throws {
        let new = try TestZones("NEW9", version: "2026f")
        var story = try Story("0 7 * * *", setBy: old)
        for _ in 0..<2 { try story.run(at: new) }
        #expect(story.runs == [15, 40])
    }

    @Test("runs at once if its new time has passed", arguments: [false, true])
    func passed(isRecorded: Bool) throws {
        let new = try TestZones("NEW7", version: "2026f")
        var story = try Story("0 7 * * *", setBy: old)
        if isRecorded { try story.keep([old]) }
        story.now = Story.start + 29 * Story.hour / 2
        for _ in 0..<2 {
            try story.keep([new])
            try story.run(at: new)
        }
        #expect(story.runs == [14, 38])
    }

    @Test("keeps its pace if it runs in every hour", arguments: ["NEW7", "NEW9"])
    func pace(rule: String) throws {
        var story = try Story("*/5 * * * *", setBy: old)
        let due = story.state.ticks[0].due
        try story.keep([old, TestZones(rule, version: "2026f")])
        #expect(story.state.ticks.map(\.due) == [due])
    }

    @Test("keeps the odd names that release 0.4.0 accepted", arguments: ["GMT+5.30", "US/Pacific-New", "SystemV/EST5"])
    func oddNames(zone: String) throws { _ = try CronSchedule("@daily", zone: zone) }

    @Test("gets a lost tick back by the newest rules, from any server")
    func lost() throws {
        let new = try TestZones("NEW7", version: "2026f")
        var story = try Story("0 7 * * *", setBy: old)
        for server in [new, old] {
            story.state.ticks = []
            try story.keep([server])
            #expect(story.state.ticks.map(\.due) == [Story.start + 14 * Story.hour])
        }
    }
}
