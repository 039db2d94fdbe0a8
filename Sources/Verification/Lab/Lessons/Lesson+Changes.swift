import Raft
import Replica
import Simulation
import TupleSpace

/// Lessons about members, snapshots and clients. Servers a to e have the numbers 0 to 4.
extension Lesson {
    static let members = Lesson(
        name: "members", summary: "three voters become five while the network is split",
        rule: "While the voters change, every decision needs a majority of the old voters and of the new ones.",
        mutation: "oneStepChanges",
        questions: [
            "Name a majority of the old voters and one of the new voters that have no server in common.",
            "Can such a pair exist if only one voter is added?",
            "Why do d and e join as learners first?",
        ]
    ) { options in
        var options = options
        options.spares = 2
        let room = Classroom(servers: 3, options)
        let cluster = room.cluster
        let client = room.begin()
        room.tell("Servers d and e join as learners: they get the log, but have no vote.")
        for server in [3, 4] {
            _ = cluster.change([.add(cluster.startJoiner(server, promoteWhenCaughtUp: false))], at: 0)
        }
        room.settle()
        room.tell("The operator makes both of them voters, just as the network splits into a, d, e and b, c.")
        cluster.separate([0, 3, 4], from: [1, 2])
        _ = cluster.ask(.change([3, 4].map { .setRole(cluster.id($0), .voter) }), at: 0)
        cluster.run(milliseconds: 60)
        room.tell(
            "Servers a, d and e are three of the five new voters. But b and c know only the old three, and elect b.")
        room.elect(1)
        room.ask(Classroom.write("old voters"), by: client, at: 1)
        room.tell(
            "Server a has committed nothing without the old voters. The network heals, and its change is dropped.")
        cluster.healNetwork()
        room.settle()
        return room
    }

    static let snapshot = Lesson(
        name: "snapshot", summary: "a server has missed entries that no log has any more",
        rule: "A snapshot contains the whole state, including when each lease ends.", mutation: "snapshotsForgetLeases",
        questions: [
            "Why can the leader not keep its whole log instead?",
            "Besides tuples and leases, what must the snapshot contain? Think of the lessons “members” and “take”.",
            "A follower has the snapshot’s last entry, and some after it. May it keep those?",
        ]
    ) { options in
        let room = Classroom(servers: 3, options) {
            $0.snapshotEntries = 6
            $0.trailingEntries = 0
        }
        let cluster = room.cluster
        let client = room.begin()
        room.tell("Server c crashes. A client writes a tuple with a lease of two seconds, and then some others.")
        cluster.crash(2)
        room.ask(
            .writeLeased(space: "class", tuple: Tuple([.string("leased")]), leaseMilliseconds: 2_000), by: client, at: 0
        )
        for word in ["one", "two", "three", "four"] { room.ask(Classroom.write(word), by: client, at: 0) }
        cluster.run(milliseconds: 1_000)
        room.tell("Server c returns. The entries that it lacks exist only in snapshots now, so the leader sends one.")
        cluster.restart(2)
        room.settle()
        room.tell("The lease ends, and every server must remove the tuple with the same entry.")
        cluster.run(milliseconds: 1_500)
        room.settle()
        return room
    }

    static let take = Lesson(
        name: "take", summary: "a take is sent again, because its leader has died",
        rule: "A command keeps its number when it is sent again, and the state machine does each number once.",
        mutation: "forgetsSequenceNumbers",
        questions: [
            "The log has the take twice. Why does Raft not prevent that?",
            "The response to the take is part of the replicated state. When may the servers forget it?",
            "What should happen to the tuple if the client dies before it gets the response?",
        ]
    ) { options in
        let room = Classroom(servers: 3, options)
        let cluster = room.cluster
        let client = room.begin()
        room.tell("The client writes two jobs.")
        for word in ["job 1", "job 2"] { room.ask(Classroom.write(word), by: client, at: 0) }
        room.settle()
        room.tell("It asks c for one job. The leader appends the take, and crashes when only b has the entry.")
        room.loses = { body, from, to in if case .appendRequest = body { to == 2 } else { from == 1 && to == 0 } }
        let before = room.last(1)
        let take = cluster.begin(
            .take(space: "class", template: Template([.any]), timeout: .forever, holds: false), by: client, at: 2)
        room.wait(for: "b to get the take") { room.last(1) > before }
        cluster.crash(0)
        room.loses = { _, _, _ in false }
        room.tell("Server b is elected. Server c cannot know what became of the take, so it sends it again.")
        room.elect(1)
        _ = cluster.reply(to: take, of: client)
        room.settle()
        if cluster.machine(1)?.tupleCount != 1 { cluster.report("exactly once", "one take has removed both jobs") }
        room.tell("The client has one job, and the other one is still there.")
        return room
    }
}
