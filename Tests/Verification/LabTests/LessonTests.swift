import Simulation
import Testing

@testable import Lab

@Suite("Lessons about Raft")
struct LessonTests {
    @Test("every invariant holds with the rule, and one breaks without it", arguments: Lesson.all.map(\.name))
    func rule(name: String) throws {
        let lesson = try #require(Lesson.named(name))
        #expect(try #require(lesson.play(withRule: true)).violation == nil)
        let broken = try #require(lesson.play(withRule: false))
        let violation = try #require(broken.violation)
        #expect(!violation.hasPrefix(Lesson.stuck) && broken.steps.last?.kind == .violation)
        #expect(!violation.contains(#/\b[0-9a-f]{16}\b/#), "servers have names")
    }

    @Test("the last step of a broken run shows the network as it was then")
    func lastStep() throws {
        let steps = try #require(Lesson.election.play(withRule: false)).steps
        #expect(steps.last?.state.cuts == [[0, 2]])
    }

    @Test("in figure 8, a majority has the entry that is overwritten")
    func figureEight() throws {
        let steps = try #require(Lesson.figureEight.play(withRule: true)).steps
        let holders = steps.map { $0.state.servers.count { $0.log.contains { $0.words.contains("(x)") } } }
        // The crashed server keeps it on its disk.
        #expect(holders.max() == 3 && holders.last == 1)
    }

    @Test(
        "each lesson shows the events that its text describes",
        arguments: [
            ("snapshot", "Here is my snapshot"), ("partition", "Server a drops"), ("members", "Server a drops"),
        ])
    func shows(name: String, words: String) throws {
        #expect(try #require(Lesson.named(name)?.play(withRule: true)).steps.contains { $0.sentence.contains(words) })
    }

    @Test("recording changes nothing in a run", arguments: [UInt64(1), 2, 3])
    func recording(seed: UInt64) throws {
        var options = SimulationOptions()
        options.faultMilliseconds = 1_000
        let plain = Simulator.run(seed: seed, options: options)
        options.isRecorded = true
        let recorded = Simulator.run(seed: seed, options: options)
        #expect(plain.traceHash == recorded.traceHash && plain.recording == nil)
        #expect((1...RunRecording.maximumSteps).contains(try #require(recorded.recording).steps.count))
    }
}
