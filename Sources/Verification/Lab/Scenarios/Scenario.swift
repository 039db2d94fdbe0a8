import Simulation

/// A failure of one of the platform's two earlier designs, with a schedule that is also tried with Starling.
package struct Scenario: Sendable {
    package let name: String
    /// The failure in one line.
    package let summary: String
    /// An introduction that says what people do.
    package let setting: String
    /// Why the earlier design failed, and why Starling does not.
    package let why: String
    let schedule: Schedule
    let users: [User]
    let earlier: Earlier

    enum Earlier {
        case spacePerUser(writers: [User], repairs: SpacePerUser.Repairs)
        case multicastReplicas(repairs: MulticastReplicas.Repairs)
    }

    package static func named(_ name: String) -> Scenario? { all.first { $0.name == name } }

    /// Plays the schedule with both designs. The result is always the same.
    package func play() -> Outcome {
        var starling = StarlingServers(users: users)
        return Outcome(scenario: self, earlier: playEarlier(), starling: starling.play(schedule))
    }

    /// Starling's part, step by step.
    package func record() -> RunRecording? {
        var options = SimulationOptions()
        options.isRecorded = true
        var starling = StarlingServers(users: users, options: options)
        _ = starling.play(schedule)
        return starling.recording
    }

    func playEarlier() -> Story { play(earlier) }

    func play(_ earlier: Earlier) -> Story {
        switch earlier {
        case .spacePerUser(let writers, let repairs):
            var design = SpacePerUser(users: users, writers: writers, repairs: repairs)
            return design.play(schedule)
        case .multicastReplicas(let repairs):
            var design = MulticastReplicas(users: users, repairs: repairs)
            return design.play(schedule)
        }
    }

    /// The results of a schedule with both designs.
    package struct Outcome: Sendable {
        package let scenario: Scenario
        package let earlier: Story
        package let starling: Story
        package var stories: [Story] { [earlier, starling] }
    }
}

extension Scenario {
    package static let all = [recoveryDuplicates, replicationStorm, singlePointOfFailure, divergence]

    static let recoveryDuplicates = Scenario(
        name: "recovery-duplicates", summary: "a tuplespace that restarts twice holds everything twice",
        setting: "Alice writes a message. Bob's machine restarts, and later once more.",
        why: """
            The recovery server gave a message back by writing it again, and a write is announced, whoever makes it: so it noted its \
            own replay as news. In Starling a restart reads the server's own log. An entry has one place in it, its index, and the \
            server knows up to which index it has applied: reading the log again adds nothing to it.
            """,
        schedule: [[.write("hello", by: .alice)], [.restart(.home(.bob))], [.restart(.home(.bob))]],
        users: [.alice, .bob], earlier: .spacePerUser(writers: [.alice], repairs: []))

    static let replicationStorm = Scenario(
        name: "replication-storm", summary: "a take hangs everyone, and a write is repeated for ever",
        setting:
            "Bob waits for a message, and Alice writes one. All machines are restarted, and Alice writes another one.",
        why: """
            A replica did what it heard as if its own user had asked for it: so it multicast that again, and a take that found nothing \
            stopped the one thread that could have heard of a message. In Starling changes go one way, from the leader's log to the \
            others; applying an entry sends no command to anybody. A take that waits is a line in the replicated state, and nobody's thread.
            """,
        schedule: [
            [.take(by: .bob)], [.write("hello", by: .alice)],
            [.restart(.home(.alice)), .restart(.home(.bob)), .restart(.home(.carol))],
            [.write("news", by: .alice)],
        ],
        users: [.alice, .bob, .carol], earlier: .multicastReplicas(repairs: []))

    static let singlePointOfFailure = Scenario(
        name: "single-point-of-failure", summary: "one server down, and nobody can write any more",
        setting: """
            Alice writes three messages. Before the second the naming server stops, before the third the recovery server, and Bob's \
            machine restarts. In Starling the leader stops each time: no server matters more.
            """,
        why: """
            Two machines had tasks that no other could take over: without names nobody knew where to write, and without the manifest a \
            tuplespace that had restarted never served again, for which every writer waited. In Starling every server has the whole log, \
            and with it all messages and the list of servers. Whichever stops, the others elect a leader and go on while a majority runs.
            """,
        schedule: [
            [.write("one", by: .alice)], [.stop(.naming)], [.write("two", by: .alice)], [.start(.naming)],
            [.stop(.recovery)], [.restart(.home(.bob))], [.write("three", by: .alice)],
        ],
        users: [.alice, .bob], earlier: .spacePerUser(writers: [.alice], repairs: []))

    static let divergence = Scenario(
        name: "divergence", summary: "replicas differ, two users get the same message, and another one is lost",
        setting: """
            Alice and Bob each write a message at the same moment. Then Carol takes one, and then Alice. The second design is given \
            without its storm: its replicas do not repeat what they hear.
            """,
        why: """
            Every replica did what it heard in the order in which it heard it, and the two writes came in different orders. "Take the \
            oldest" then meant another message at each. In Starling the leader's log is the only order: all servers apply the same \
            entries one after the other, so the oldest message is the same everywhere, and a take is decided once.
            """,
        schedule: [
            [.write("A", by: .alice), .write("B", by: .bob)], [.take(by: .carol)], [.take(by: .alice)],
        ],
        users: [.alice, .bob, .carol], earlier: .multicastReplicas(repairs: [.silentListeners]))
}
