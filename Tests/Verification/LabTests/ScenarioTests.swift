import Raft
import Simulation
import Testing

@testable import Lab

/// The outcomes of all scenarios, in their order.
let outcomes = Scenario.all.map { $0.play() }

@Suite("The earlier designs fail as they did, and Starling does not")
struct ScenarioTests {
    static let failures: [(scenario: Scenario, kinds: [String])] = [
        (.recoveryDuplicates, ["duplicate"]),
        (.replicationStorm, ["unanswered", "duplicate", "endless"]),
        (.singlePointOfFailure, ["unanswered"]),
        (.divergence, ["difference", "taken-twice", "lost"]),
    ]

    @Test("Every described failure occurs in the earlier design", arguments: failures.indices)
    func failureHappens(_ number: Int) {
        let (scenario, kinds) = Self.failures[number]
        let story = scenario.playEarlier()
        for kind in kinds {
            #expect(story.problems.contains { $0.kind == kind }, "\(scenario.name): \(story.problems)")
        }
        #expect(story.steps.contains { $0.isTrouble })
    }

    @Test("A second recovery doubles what the first one gave back") func duplicates() {
        let problems = Scenario.recoveryDuplicates.playEarlier().problems
        #expect(problems.contains(.duplicate("hello", at: ["Bob's space holds it twice"])))
    }

    @Test("Both users who take get the same message, and the other one is lost") func takenTwice() {
        let problems = Scenario.divergence.playEarlier().problems
        #expect(problems.contains(.takenTwice("B", by: ["Carol", "Alice"])))
        #expect(problems.contains(.lost("A")))
    }

    static let repaired: [(scenario: Scenario, earlier: Scenario.Earlier)] = [
        (.recoveryDuplicates, .spacePerUser(writers: [.alice], repairs: [.silentReplays])),
        (.replicationStorm, .multicastReplicas(repairs: [.silentListeners, .patientTakes])),
        (.singlePointOfFailure, .spacePerUser(writers: [.alice], repairs: [.rememberedNames, .ownDisks])),
        (.divergence, .multicastReplicas(repairs: [.silentListeners, .oneOrder])),
    ]

    @Test("A model whose flaw is repaired no longer shows the failure", arguments: repaired.indices)
    func flawIsTheCause(_ number: Int) {
        let (scenario, earlier) = Self.repaired[number]
        let story = scenario.play(earlier)
        #expect(story.problems.isEmpty, "\(scenario.name): \(story.problems)")
    }

    @Test("The replication storm is caused by repeated multicasts, not by hanging takes") func stormAlone() {
        let story = Scenario.replicationStorm.play(.multicastReplicas(repairs: [.patientTakes]))
        #expect(story.problems.contains { $0.kind == "endless" })
        let silent = Scenario.replicationStorm.play(.multicastReplicas(repairs: [.silentListeners]))
        #expect(silent.problems.map(\.kind).contains("unanswered") && !silent.problems.map(\.kind).contains("endless"))
    }

    @Test("Starling has none of the problems, and does the same whatever the seed", arguments: Scenario.all.indices)
    func starlingHolds(_ number: Int) {
        let scenario = Scenario.all[number]
        let usual = outcomes[number].starling
        for seed in 2...4 as ClosedRange<UInt64> {
            var starling = StarlingServers(users: scenario.users, seed: seed)
            let story = starling.play(scenario.schedule)
            #expect(story.problems.isEmpty, "\(scenario.name), seed \(seed): \(story.problems)")
            #expect(story == usual, "\(scenario.name), seed \(seed): \(Narration.tell(story).joined(separator: "\n"))")
        }
    }

    @Test("A Starling that commits without a majority does not pass") func faultIsSeen() {
        var options = SimulationOptions()
        options.mutations = .commitWithoutMajority
        var starling = StarlingServers(users: [.alice, .bob], options: options)
        let story = starling.play(Scenario.recoveryDuplicates.schedule)
        #expect(story.problems.contains { $0.kind == "violation" }, "\(story.problems)")
    }

    @Test("Two runs are equal", arguments: Scenario.all.indices)
    func runsAreEqual(_ number: Int) {
        let (first, second) = (outcomes[number], Scenario.all[number].play())
        #expect(Narration(first).text == Narration(second).text)
        #expect(VectorDiagram(first).text == VectorDiagram(second).text)
    }
}

/// The judge sees each kind of problem, and none where there is none: otherwise it would say nothing of Starling.
@Suite("The kinds of problems")
struct ObservationTests {
    private func holdings(_ a: [String], _ b: [String], _ fingerprint: UInt64 = 1) -> Observation {
        var observation = Observation()
        observation.holdings = [
            .init(place: "a", messages: a, fingerprint: 1), .init(place: "b", messages: b, fingerprint: fingerprint),
        ]
        observation.written = ["one"]
        return observation
    }

    @Test("Equal copies are not a problem") func equal() {
        #expect(holdings(["one"], ["one"]).problems.isEmpty)
    }

    @Test("Copies that differ in content, order or fingerprint are reported as a difference") func different() {
        #expect(holdings(["one"], []).problems.map(\.kind) == ["difference"])
        #expect(holdings(["one", "two"], ["two", "one"]).problems.map(\.kind) == ["difference"])
        #expect(holdings(["one"], ["one"], 2).problems.map(\.kind) == ["difference"])
    }

    @Test("A written tuple that is neither present nor taken is lost") func lost() {
        var observation = holdings([], [])
        #expect(observation.problems == [.lost("one")])
        observation.taken = [(.bob, "one")]
        #expect(observation.problems.isEmpty)
    }
}
