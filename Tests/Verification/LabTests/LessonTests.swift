import Simulation
import Testing

@testable import Lab

@Suite("Lessons about Raft")
struct LessonTests {
    @Test("every invariant holds with the rule, and a client is harmed without it", arguments: Lesson.all.map(\.name))
    func rule(name: String) throws {
        var runs = try #require(Lesson.named(name)).play().map(\.recording)
        let broken = runs.remove(at: 1)
        #expect(runs.allSatisfy { $0.violation == nil && $0.harm == nil })
        let harm = try #require(broken.harm)
        #expect(harm.contains(name == "snapshot" ? "A tuple is taken twice" : "An acknowledged write is gone"))
        #expect(harm.hasPrefix("Two leaders disagree") == ["election", "members"].contains(name))
        #expect(broken.steps.last?.kind == .harm)
        #expect(!broken.steps.prefix(broken.opening).contains { $0.kind == .violation })
        #expect(broken.violation?.contains(#/[0-9a-f]{16}/#) != true, "servers have names")
    }

    @Test("in figure 8, an entry that a majority has is overwritten, except in part (e)")
    func figureEight() throws {
        let runs = try Lesson.figureEight.play().map(\.recording.steps)
        let holders = runs.map { $0.map { $0.state.servers.count { $0.log.contains { $0.words.contains("(x)") } } } }
        #expect(holders[0].max() == 3 && holders[0].last == 0 && holders[2].last == 5)
        #expect(runs.map { $0.contains { $0.sentence.hasSuffix("is acknowledged.") } } == [false, true, true])
        #expect(runs[2].contains { $0.sentence.hasPrefix("Server e has not become a leader") })
    }

    @Test(
        "each lesson shows the events that its text describes",
        arguments: [
            ("snapshot", "Here is my snapshot"), ("partition", "Server a drops"), ("members", "Server a drops"),
            ("election", "returns “left”, “right”"), ("take", "returns “job 2”"),
            ("split-vote", "are split: 2 for b, 2 for c"), ("split-vote", "returns “left”, “right”"),
        ])
    func shows(name: String, words: String) throws {
        let script = try ScriptParser.parse(#require(Lesson.named(name)).script)
        #expect(script.play(keepsRules: true).steps.contains { $0.sentence.contains(words) })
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
