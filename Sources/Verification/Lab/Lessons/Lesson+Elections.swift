/// Lessons about who leads, and what a leader may commit.
extension Lesson {
    static let election = Lesson(
        name: "election", summary: "two candidates ask the same server for its vote",
        rule: "A server votes at most once in a term.",
        questions: [
            "Servers a and c cannot reach each other. Why can only one of them win?",
            "With four servers, how many votes does a leader need, and how many servers may fail?",
            "What happens if all three servers stand in the same term? Why is that rare?",
        ],
        script: """
            without voteTwice
            say Server a restarts, and so no longer leads. Servers a and c cannot reach each other.
            cut a from c
            crash a
            start a
            stand a
            say Server a stands for election, but its clock and its request to b are very slow. Meanwhile c stands, \
            too.
            clock a 1%
            delay from a to b 300 ms
            drop appends from a c to b
            elect c
            say Server c has won with b’s vote. Before b hears of that, it gets a’s request for the same term.
            clock b c 1%
            wait 330 ms
            say Now b is connected only to c, and client 1 writes “left” there.
            heal
            cut a
            clock c 100%
            write left at c
            say Server b restarts, and so forgets who leads. Now it is connected only to a. \
            Client 2 writes “right” there, and reads.
            crash b
            heal
            cut c
            start b
            clock a b 100%
            clock c 1%
            write right at a by 2
            read at a by 2
            say Server b refused the second vote. So each term had one leader, and both tuples are there.
            """)

    static let splitVote = Lesson(
        name: "split-vote", summary: "two candidates get two votes each, and need three",
        rule: "A server keeps its vote on its disk, even if the election fails.",
        questions: [
            "What ends a split vote? What would happen if all election timers ran equally long?",
            "No majority is possible after the split. Why may d still not change its vote?",
            "Servers b and c have both won the pre-vote. Why can a server grant any number of pre-votes?",
        ],
        script: """
            servers 5
            without voteNotSaved
            say The leader crashes, and the election timers of b and c run out at almost the same time.
            crash a
            stand b c
            say Server d hears b first, and e hears c first. The other two requests are slow, and so are the \
            candidates’ clocks.
            delay from b to e 200 ms
            delay from c to d 200 ms
            drop appends from b
            drop appends from c
            clock b c 1%
            wait 20 ms
            say Servers d and e restart. Then each gets the slow request of the other candidate.
            crash d e
            start d e
            wait 200 ms
            say Server c is cut off. If there is no leader, the first timer that runs out begins a new term. Then \
            client 1 writes “left”.
            heal
            cut c
            clock b 100%
            wait 400 ms
            write left at b
            say Servers d and e restart again, and now b is cut off. Client 2 writes “right” at c, and reads.
            crash d e
            heal
            cut b
            clock c 100%
            start d e
            wait 600 ms
            write right at c by 2
            read at c by 2
            say Servers d and e kept their votes. So the split vote cost only a term, and both tuples are there.
            """)

    static let partition = Lesson(
        name: "partition", summary: "a leader is cut off, and still gets a write",
        rule: "An entry is committed only when a majority has it on disk.",
        questions: [
            "Two servers may both believe that they lead. With the rule, why does that do no harm?",
            "The client of “lonely” gets no response. May it conclude that its write has not happened?",
            "Could the old leader answer reads from its own state? What might a reader see?",
        ],
        script: """
            without commitWithoutMajority
            say The leader is cut off, and client 1 asks it to write “lonely”.
            cut a
            begin write lonely at a
            wait 30 ms
            say Only a has the entry. The other two are a majority, and elect b. Client 2 writes there.
            elect b
            write together at b by 2
            say Server a restarts, and so forgets its client’s request and its commit index. \
            The network heals. The entries of b replace “lonely”, and client 1 looks for \
            it.
            crash a
            start a
            heal
            wait 100 ms
            read at a
            say The write of “lonely” was never acknowledged, so nothing is lost.
            """)

    static let figureEight = Lesson(
        name: "figure-8", summary: "an entry that a majority has is overwritten (figure 8 of the Raft paper)",
        rule: "A leader commits by counting only entries of its own term.",
        questions: [
            "In part (d), why does c vote for e, although c’s log is as long as e’s?",
            "In part (e), which servers could still be elected after a’s crash?",
            "Why does a new leader append an empty entry at once?",
        ],
        script: """
            \(figureEightBeginning)
            say (d) Three of five servers have “x” when a crashes again. Server e returns, and its last entry has a \
            later term than “x”.
            crash a
            heal
            start e
            elect e
            start a
            wait 100 ms
            say The entry of e has replaced “x” on every running server. The client looks for its tuple.
            read at e
            say Server a never committed “x”, and the client got no acknowledgement, so nothing is lost.
            """,
        alternative: ("With the rule, part (e)", figureEightSafeEnding))

    private static let figureEightBeginning = """
        servers 5
        without countOlderTermCommit
        say (a) Server a appends “x”, but only b gets it.
        cut a b
        begin write x at a
        wait 20 ms
        say (b) Server a crashes, and c and d elect e. It appends another entry at the same index, which nobody \
        gets.
        crash a
        drop appends from e
        elect e
        wait 10 ms
        say (c) Server e crashes, and a returns. The client asks again. Server a is elected, and copies “x” to \
        c, but no entry of its new term.
        crash e
        heal
        cut a from d
        drop new entries from a
        start a
        retry
        elect a
        wait 100 ms
        """

    private static let figureEightSafeEnding = """
        \(figureEightBeginning)
        say (e) This time, the entries of a’s own term reach b and c, too. That commits them, and “x” with them.
        heal
        cut a from d
        wait 100 ms
        say Server a crashes, and e returns. But the logs of b and c now end with a later term than its own.
        crash a
        heal
        start e
        elect e
        elect b
        wait 100 ms
        read at e
        say Only a server that has “x” can be elected, so the acknowledged write is safe.
        """
}
