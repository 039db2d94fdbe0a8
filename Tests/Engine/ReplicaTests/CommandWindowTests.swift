import Raft
import Testing

@testable import Replica

@Suite("The window of commands in flight")
struct CommandWindowTests {
    private var window = CommandWindow()
    private var milliseconds: UInt64 = 100_000
    private var now: MonotonicTime { MonotonicTime(nanoseconds: milliseconds * 1_000_000) }

    private mutating func fly(_ bytes: Int, for duration: UInt64) {
        window.collect(bytes, nil)
        window.dispatch(as: milliseconds, at: now)
        milliseconds += duration
        window.confirm(through: milliseconds, at: now)
    }

    @Test("The window grows quickly while it is used, and small commands do not shrink it")
    mutating func growth() {
        fly(100, for: 1)
        #expect(window.room == CommandWindow.defaultRoom, "a few bytes say nothing about the speed of many")
        fly(100_000, for: 1)
        fly(400_000, for: 4)
        #expect(window.room == 1_600_000)
        fly(100, for: 1)
        #expect(window.room == 1_600_000)
        milliseconds += 2_000
        window.age(to: now)
        #expect(window.room == CommandWindow.defaultRoom)
    }

    @Test(
        "A slow confirmation shrinks the window, and a fast one for a small command does not restore it"
    )
    mutating func slowness() {
        fly(120_000, for: 2_000)
        #expect(window.room == 30_000)
        #expect(window.time(for: 60_000, at: now) == 1_000_000_000)
        milliseconds += 3_000
        fly(100, for: 1)
        #expect(window.room == CommandWindow.leastRoom)
        #expect(window.time(for: 60_000, at: now) == 0)
        milliseconds += 30_000
        fly(100, for: 1)
        #expect(window.room == CommandWindow.defaultRoom)
    }

    @Test("A small flight that leaves just before a large one arrives does not make the link look fast")
    mutating func lateSmallFlight() {
        window.collect(100_000, nil)
        window.dispatch(as: 1, at: now)
        milliseconds += 990
        fly(500, for: 10)
        #expect(window.room <= CommandWindow.defaultRoom)
    }

    @Test("Confirmations that arrive together do not make the link look faster than the bytes were sent")
    mutating func compressedConfirmations() {
        // 100,000 bytes a second.
        for number: UInt64 in 1...11 {
            if number == 11 { window.confirm(through: 1, at: now) }
            window.collect(10_000, nil)
            window.dispatch(as: number, at: now)
            milliseconds += 100
        }
        window.confirm(through: 11, at: now)
        #expect(window.room <= CommandWindow.defaultRoom)
    }

    @Test(
        "A flood of small commands leaves half of the reserve to other callers, and gets it back when they are confirmed"
    )
    mutating func sharedReserve() {
        let flows = [[1], [2]].map { Flow(user: $0, session: nil, isSmall: true) }
        func fill(_ flow: Flow) -> Int {
            var taken = 0
            while window.hasReserve(for: 1_024, of: flow) {
                window.useReserve(1_024, for: flow)
                window.collect(1_024, nil)
                taken += 1_024
            }
            return taken
        }
        #expect(flows.map(fill) == [CommandWindow.reserve / 2, CommandWindow.reserve / 4])
        fly(100, for: 1)
        #expect(fill(flows[1]) == CommandWindow.reserve / 2)
    }

    @Test("A pause under a small command does not count as a slow link")
    mutating func pause() {
        fly(100, for: 400)
        #expect(window.time(for: 1_000_000, at: now) == 0)
    }

    @Test("An empty window accepts any command, and a confirmation covers all earlier batches")
    mutating func accounting() {
        #expect(window.hasRoom(for: 1 << 20))
        for number: UInt64 in 1...3 {
            window.collect(40_000, nil)
            window.dispatch(as: number, at: now)
        }
        #expect(!window.hasRoom(for: 40_000))
        window.confirm(through: 2, at: now)
        #expect(window.bytes == 40_000 && window.oldest?.number == 3)
        window.abandon(at: now)
        #expect(window.bytes == 0 && window.room == CommandWindow.leastRoom)
    }
}
