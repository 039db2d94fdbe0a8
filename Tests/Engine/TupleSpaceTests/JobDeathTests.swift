import Testing

@testable import TupleSpace

@Suite("The death of a process with workers")
struct JobDeathTests {
    private struct Process {
        var q: TestQueue
        private var sessions: [SessionID] = []

        init(level: UInt32 = FeatureLevels.highest) { q = TestQueue(level: level) }

        @discardableResult
        mutating func take(_ queue: String = "q", places: Value = 4) -> JobFields {
            let session = q.open()
            sessions.append(SessionID(session))
            while true {
                let reply = q[queue].take(in: session, places: places)
                if reply.status != .again { return reply }
            }
        }

        mutating func die() {
            q.test.harness.apply(0, 0, .expireSessions(sessions))
            sessions = []
        }

        mutating func addSuspect() -> Value? {
            let id = q.add("suspect", ["attempts": 1])
            for _ in 0..<2 {
                take()
                die()
            }
            return id
        }
    }

    @Test("counts for nothing after `stopping`", arguments: [1, 4] as [Int64])
    func deployments(places: Int64) {
        var p = Process()
        p.q.add("export", ["attempts": 1])
        for _ in 0..<12 {
            let job = p.take(places: .int(places))
            #expect(job["attempt"] == 1 && !job.flag("alone"))
            #expect(p.q.send(.stopping, ["worker": "w"]).status == .done)
            p.q.send(.progress, ["ticket": job["ticket"], "progress": "half"])
            p.die()
        }
        #expect(p.q.tuples("control").isEmpty)
    }

    @Test("spares a suspect after `stopping`, also in a full memory, but not in the next process of that name")
    func stoppedSuspect() {
        var p = Process()
        let id = p.addSuspect()
        p.take()
        p.q["other"].fill()
        p.q.send(.stopping, ["worker": "w"])
        p.die()
        #expect(p.take().flag("alone"))
        p.q.send(.stopping, ["worker": "another"])
        p.q["other"].send(.stopping, ["worker": "w"])
        p.q.caller = "ann"
        #expect(p.q.send(.stopping, ["worker": "w"]).status == .done)
        p.die()
        p.take()
        #expect(p.q.status(id) == .failed)
    }

    @Test("leaves a suspect that idles no other queue", arguments: [FeatureLevels.jobs, FeatureLevels.deployments])
    func otherQueues(level: UInt32) {
        var p = Process(level: level)
        _ = p.addSuspect()
        #expect(p.take().flag("alone"))
        p.q.add("second")
        p.q["mails"].add("urgent")
        #expect(p.take().status == .nothing)
        #expect(p.take("mails").status == (level == FeatureLevels.jobs ? .nothing : .job))
        p.q.test.harness.apply(0, 0, .raiseLevel(FeatureLevels.deployments))
        p.q["mails"].add("after the upgrade")
        #expect(p.take().status == .nothing)
        #expect(p.take("mails").status == .job)
    }

    @Test("is blamed on another queue's poison, and not on a suspect", arguments: [1, 4] as [Int64], [true, false])
    func poison(places: Int64, isPoisonFirst: Bool) {
        var p = Process()
        let (innocent, poison) = (p.addSuspect(), p.q["mails"].add("poison"))
        for _ in 0..<10 {
            var kills = isPoisonFirst && p.take("mails", places: .int(places)).status == .job
            let job = p.take()
            if !isPoisonFirst { kills = p.take("mails", places: .int(places)).status == .job }
            if kills { p.die() } else if job.status == .job { p.q.send(.finish, ["ticket": job["ticket"]]) }
        }
        #expect(p.q.status(innocent) == .done)
        #expect(p.q["mails"].status(poison) == .failed)
    }

    @Test("ends a poison job, although another queue is always busy")
    func busyNeighbour() {
        var p = Process()
        let poison = p.q.add("poison", ["attempts": 1])
        for _ in 0...JobLimits.excusedDeaths {
            #expect(p.take().status == .job)
            p.q["mails"].add("mail", ["attempts": 1])
            #expect(p.take("mails").status == .job)
            p.die()
        }
        p.take()
        #expect(p.q.status(poison) == .failed)
        #expect(p.q["mails"].tuples("errors").isEmpty)
    }
}
