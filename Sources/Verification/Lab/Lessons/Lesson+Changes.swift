/// Lessons about members, snapshots and clients.
extension Lesson {
    static let members = Lesson(
        name: "members", summary: "three voters become five while the network is split",
        rule: "While the voters change, every decision needs a majority of the old voters and of the new ones.",
        questions: [
            "Name a majority of the old voters and one of the new voters that have no server in common.",
            "Can such a pair exist if only one voter is added?",
            "Why do d and e join as learners first?",
        ],
        script: """
            without oneStepChanges
            say Servers d and e join as learners: they get the log, but have no vote.
            add d e
            wait 50 ms
            say The operator makes both of them voters, just as the network splits into a, d, e and b, c.
            cut b c
            promote d e
            say Servers a, d and e are three of the five new voters. Client 1 asks a to write “new”.
            begin write new at a
            wait 20 ms
            say Servers b and c know only the three old voters, and are two of them. They elect b, and client 2 goes \
            there.
            elect b
            write old at b by 2
            read at b by 2
            say Server a has committed nothing without the old voters. The network heals.
            heal
            wait 300 ms
            say Server a has dropped its entries, and passed the change and the write on to b. There was only one \
            majority at any time.
            """)

    static let snapshot = Lesson(
        name: "snapshot", summary: "a server has missed entries that no log has any more",
        rule: "A snapshot contains the whole state, including when each lease ends.",
        questions: [
            "Why can the leader not keep its whole log instead?",
            "Besides tuples and leases, what must the snapshot contain? Think of the lessons “members” and “take”.",
            "A follower has the snapshot’s last entry, and some after it. May it keep those?",
        ],
        script: """
            without snapshotsForgetLeases
            snapshots every 4
            say Server c crashes. Client 1 writes “offer” with a lease of two seconds, and then two jobs.
            crash c
            write offer for 2 s
            write "job 1"
            write "job 2"
            wait 1 s
            say Server c returns. The entries that it lacks exist only in a snapshot now, so the leader sends that.
            start c
            wait 500 ms
            say The lease ends, and every server must remove “offer” at the same entry.
            wait 700 ms
            say Two clients each take the oldest tuple, one at a and one at c.
            take at a
            take at c by 2
            say Server c knew of the lease from the snapshot, so each client has a job of its own.
            """)

    static let take = Lesson(
        name: "take", summary: "a take is sent again, because its leader has died",
        rule: "A command keeps its number when it is sent again, and the state machine does each number once.",
        questions: [
            "The log has the take twice. Why does Raft not prevent that?",
            "Without the rule, which entry has removed “job 2”, and who was told?",
            "The response to the take is part of the replicated state. When may the servers forget it?",
            "What should happen to the tuple if the client dies before it gets the response?",
        ],
        script: """
            without forgetsSequenceNumbers
            say Client 1 asks c for one job, and will wait for it. The leader appends the take, and crashes when \
            only b has the entry.
            drop appends from a to c
            drop all from b to a
            await at c
            wait 20 ms
            crash a
            say Server c cannot know what became of the take, so it sends it again to the next leader.
            elect b
            wait 100 ms
            say The log has the take twice. Client 2 writes two jobs, and then looks for the one that must be left.
            write "job 1" by 2
            write "job 2" by 2
            wait 30 ms
            read by 2
            say The second copy of the take had a known number, and did nothing.
            """)
}
