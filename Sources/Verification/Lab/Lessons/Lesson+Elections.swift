import Raft
import Replica
import Simulation
import TupleSpace

/// Lessons about who leads, and what a leader may commit. Servers a to e have the numbers 0 to 4.
extension Lesson {
    static let election = Lesson(
        name: "election", summary: "two candidates ask the same server for its vote",
        rule: "A server votes at most once in a term.", mutation: "voteTwice",
        questions: [
            "Why must a server write its vote to its disk before it responds?",
            "With four servers, how many votes does a leader need, and how many servers may fail?",
            "What happens if all three servers stand in the same term? Why is that rare?",
        ]
    ) { options in
        let room = Classroom(servers: 3, options)
        let cluster = room.cluster
        room.tell("Three servers start without a leader, and a and c cannot reach each other.")
        cluster.separate([0], from: [2])
        room.loses = { [unowned cluster] body, from, _ in
            if case .voteRequest = body, from == 0 { cluster.setDistance(from: 0, to: 1, milliseconds: 800) }
            if case .appendRequest = body { return true }
            return false
        }
        room.nominate(0)
        room.wait(for: "a to stand") { cluster.status(0)?.role == .candidate }
        cluster.setClockRate(0, percent: 1)
        cluster.run(milliseconds: 5)
        room.tell("Server a stands for election, but its request to b is very slow, and meanwhile c stands, too.")
        room.nominate(2)
        room.wait(for: "c to lead") { cluster.isLeader(2) }
        room.nominate(nil)
        cluster.setClockRate(2, percent: 1)
        room.tell("Server c has won with b’s vote, but a’s request for the same term is still on its way to b.")
        cluster.run(milliseconds: 900)
        room.tell("Server b has refused, so term 1 has one leader. The network heals.")
        room.loses = { _, _, _ in false }
        cluster.setDistance(from: 0, to: 1, milliseconds: 0)
        for server in [0, 2] { cluster.setClockRate(server, percent: 100) }
        cluster.healNetwork()
        room.elect(2)
        room.settle()
        return room
    }

    static let partition = Lesson(
        name: "partition", summary: "a leader is cut off, and still gets a write",
        rule: "An entry is committed only when a majority has it on disk.", mutation: "commitWithoutMajority",
        questions: [
            "For a moment, two servers believe that they lead. Why does that do no harm?",
            "The client of “lonely” gets no response. May it conclude that its write has not happened?",
            "Could the old leader answer reads from its own state? What might a reader see?",
        ]
    ) { options in
        let room = Classroom(servers: 3, options)
        let cluster = room.cluster
        // The followers have each entry before the leader has, so the rule makes no difference until the network breaks.
        cluster.setWriteDelay(0, milliseconds: 10...10)
        for follower in [1, 2] { cluster.setDistance(from: follower, to: 0, milliseconds: 2) }
        let (first, second) = (room.begin(), cluster.addScriptedClient())
        room.settle()
        room.tell("The leader is cut off, and a client asks it to write “lonely”.")
        cluster.isolate(0)
        _ = cluster.begin(Classroom.write("lonely"), by: first, at: 0, once: true)
        cluster.run(milliseconds: 30)
        room.tell("Server a has the entry, but cannot commit it. The other two are a majority, and elect b.")
        room.elect(1)
        room.tell("Another client asks b to write “together”.")
        room.ask(Classroom.write("together"), by: second, at: 1)
        room.tell("The network heals, and b’s entries replace the one that a could not commit.")
        cluster.healNetwork()
        room.settle()
        return room
    }

    static let figureEight = Lesson(
        name: "figure-8", summary: "an entry that a majority has is overwritten (figure 8 of the Raft paper)",
        rule: "A leader commits by counting only entries of its own term.", mutation: "countOlderTermCommit",
        questions: [
            "Why does c vote for e, although c’s log is as long as e’s?",
            "Which one message would have made “x” safe?",
            "Why does a new leader append an empty entry at once?",
        ]
    ) { options in
        let room = Classroom(servers: 5, options) { $0.raft.maximumRequestBytes = 1 }
        let cluster = room.cluster
        let client = room.begin()
        room.settle()
        room.tell("Server a appends “x”, but only b gets it before a crashes.")
        cluster.separate([0, 1], from: [2, 3, 4])
        _ = cluster.begin(Classroom.write("x"), by: client, at: 0, once: true)
        cluster.run(milliseconds: 20)
        let x = room.last(0)
        cluster.crash(0)
        room.tell("Servers c and d elect e. It appends an entry at the same index, and crashes before anybody gets it.")
        room.loses = { body, from, _ in if case .appendRequest = body { from == 4 } else { false } }
        room.nominate(4)
        room.wait(for: "e to lead") { cluster.isLeader(4) }
        cluster.run(milliseconds: 10)
        cluster.crash(4)
        room.tell("Server a returns, and is elected. It copies “x” to c, but its own new entry does not get that far.")
        cluster.healNetwork()
        cluster.separate([0], from: [3])
        room.loses = { [unowned room] body, _, to in
            guard to == 2, case .appendRequest(let request) = body else { return false }
            return room.last(2) >= x && request.entries.contains { $0.index.rawValue > x }
                || request.entries.count > 1
        }
        cluster.restart(0)
        room.nominate(0)
        room.wait(for: "c to get the entry") { room.last(2) >= x }
        cluster.run(milliseconds: 20)
        room.tell("Three of five servers have “x” now, and yet a has not committed it. Then a crashes again.")
        cluster.crash(0)
        room.tell("Server e returns. Its last entry has a later term than “x”, so c and d elect it.")
        room.loses = { _, _, _ in false }
        cluster.healNetwork()
        cluster.restart(4)
        room.elect(4)
        room.settle()
        room.tell("“x” is gone from every running server. No client was told that it was written, so nothing is lost.")
        return room
    }
}
