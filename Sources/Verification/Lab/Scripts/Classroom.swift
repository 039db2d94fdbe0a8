import Raft
import Replica
import Simulation

/// Plays a script in a recorded cluster, until its last line or until a client is harmed.
final class Classroom {
    /// How long a line waits for its result, in milliseconds.
    private static let patience: UInt64 = 2_000
    /// Within so many milliseconds after a jump of its clock, a server asks for pre-votes. It first waits for messages, as after a pause.
    private static let turn: UInt64 = 50

    private let script: RunScript
    private let cluster: SimulatedCluster
    private let clients: ScriptClients
    private var losses: [RunScript.Loss] = []
    /// If set, only these servers' requests for pre-votes arrive.
    private var candidates: [Int]?
    /// The last term in which each server was seen to lead.
    private var ledTerms: [Int: Term] = [:]
    private var votes = VoteCount()
    /// The virtual time in nanoseconds at which the run ends at the latest.
    private var deadline = UInt64.max

    private var servers: Range<Int> { 0..<cluster.serverCount }
    private var hasEnded: Bool { cluster.hasEnded || cluster.now > deadline }

    init(_ script: RunScript, without mutations: [KnownMutation]) {
        var options = SimulationOptions()
        options.isRecorded = true
        options.spares = script.spares
        for mutation in mutations { mutation.apply(&options) }
        self.script = script
        cluster = SimulatedCluster.scripted(servers: script.servers, options) { settings in
            // Each command travels in a message of its own, so that a script can lose it alone.
            settings.raft.maximumRequestBytes = 1
            settings.snapshotEntries = script.snapshotEntries ?? settings.snapshotEntries
            settings.trailingEntries = 0
        }
        clients = ScriptClients(cluster)
        cluster.mayRepeatTuples = true
        cluster.playOn(forEvents: RunScript.maximumEvents)
        cluster.drops = { [unowned self] message, from, to in
            if candidates?.contains(from) == false, case .preVoteRequest? = message.raft?.body { return true }
            return losses.contains { $0.applies(to: message, from: from, to: to) }
        }
    }

    func play(quotesLines: Bool) -> RunRecording {
        // Some rules matter in every election or write, but only the script should show what happens without them.
        cluster.withoutChecks(prepare)
        var place = "before its first line"
        for line in script.lines where !hasEnded {
            if quotesLines, !line.isNarration { cluster.tell("Line \(line.number): \(line.text)", as: .story) }
            perform(line.action)
            place = "in line \(line.number)"
        }
        // The last line needs time to take effect, unless it is the story's conclusion.
        if script.lines.last?.isNarration == false {
            run(upTo: 50)
            if !hasEnded { clients.tellOpenCalls() }
        }
        if hasEnded, !clients.areHarmed {
            let limit = cluster.hasEnded ? "\(RunScript.maximumEvents) events" : "\(RunScript.maximumSeconds) seconds"
            cluster.tell("The run stops \(place), because it has reached its limit of \(limit).")
        }
        guard let recording = cluster.recording() else { preconditionFailure("the options ask for a recording") }
        return recording
    }

    /// Elects server a, and opens the clients' sessions.
    private func prepare() {
        // All followers store each entry before the leader counts any copy. So a wrong count breaks nothing yet.
        cluster.setWriteDelay(0, milliseconds: 10...10)
        for server in servers { cluster.setDistance(from: server, to: 0, milliseconds: 2) }
        candidates = [0]
        cluster.run(upTo: Self.patience) { $0.appliedIndex(0) > .zero }
        clients.openSessions(script.clients)
        cluster.run(milliseconds: 100)
        candidates = nil
        restoreSpeeds()
        deadline = cluster.now + UInt64(RunScript.maximumSeconds) * 1_000_000_000
        tellNewLeaders()
        cluster.beginStory()
    }

    private func perform(_ action: RunScript.Action) {
        switch action {
        case .say(let sentence): cluster.tell(sentence, as: .story)
        case .wait(let time): run(upTo: time)
        case .request(let request, let client, let server, let waits):
            guard let server = server ?? findLeader() else { return }
            let call = clients.send(request, by: client, to: server)
            guard waits else { return }
            run(upTo: Self.patience) { !clients.isOpen(call) }
            if clients.isOpen(call), !hasEnded { clients.tellNoResult(of: call) }
        case .retry(let server): clients.retry(at: server)
        case .crash(let some): for server in some where require(server, isUp: true) { cluster.crash(server) }
        case .start(let some): for server in some where require(server, isUp: false) { cluster.restart(server) }
        case .pause(let some, let time):
            for server in some where require(server, isUp: true) { cluster.pause(server, milliseconds: time) }
        case .disk(let some, let time): for server in some { cluster.setWriteDelay(server, milliseconds: time...time) }
        case .clock(let some, let percent): for server in some { cluster.setClockRate(server, percent: percent) }
        case .cut(let side, let others): cluster.separate(side, from: others)
        case .drop(let loss): losses.append(loss)
        case .delay(let links, let time):
            for from in links.from {
                for to in links.to { cluster.setDistance(from: from, to: to, milliseconds: time) }
            }
        case .heal:
            losses = []
            restoreSpeeds()
            cluster.healNetwork()
        case .stand(let some) where some.count > 1: nominateTogether(some)
        case .stand(let some): nominate(some[0], toBecome: .candidate)
        case .elect(let server): nominate(server, toBecome: .leader)
        case .add(let new): change(new.map { .add(cluster.startJoiner($0, promoteWhenCaughtUp: false)) })
        case .promote(let some): change(some.map { .setRole(cluster.id($0), .voter) })
        case .remove(let some): change(some.map { .remove(cluster.id($0)) })
        }
    }

    private func restoreSpeeds() {
        for server in servers {
            cluster.setWriteDelay(server, milliseconds: 1...1)
            for other in servers { cluster.setDistance(from: server, to: other, milliseconds: 0) }
        }
    }

    private func require(_ server: Int, isUp: Bool) -> Bool {
        guard cluster.isUp(server) != isUp else { return true }
        tell("Nothing happens, because \(RunScript.name(server)) is \(isUp ? "down" : "running already").")
        return false
    }

    private func tell(_ sentence: String) { if !hasEnded { cluster.tell(sentence) } }

    private func run(upTo milliseconds: UInt64, until isDone: () -> Bool = { false }) {
        guard !hasEnded else { return }
        let end = cluster.now + milliseconds * 1_000_000
        let isEarly = cluster.run(upTo: milliseconds) { _ in
            tellNewLeaders()
            if let split = votes.newSplit(in: cluster) { tell(split) }
            clients.collectResults()
            return hasEnded || isDone()
        }
        // Time also passes after the last event.
        if !isEarly { cluster.run(milliseconds: (end - cluster.now) / 1_000_000) }
    }

    // MARK: - Leaders

    private func tellNewLeaders() {
        for server in servers where cluster.isLeader(server) {
            guard let term = cluster.status(server)?.term, ledTerms.updateValue(term, forKey: server) != term else {
                continue
            }
            let rival = servers.first { $0 != server && cluster.isLeader($0) && ledTerms[$0] == term }
            let end = rival.map { ", and so does \(RunScript.name($0))." } ?? "."
            tell("Server \(RunScript.name(server)) leads term \(term)\(end)")
        }
    }

    private func findLeader() -> Int? {
        run(upTo: Self.patience) { cluster.leader != nil }
        if cluster.leader == nil { tell("Nothing is sent, because no server leads.") }
        return hasEnded ? nil : cluster.leader
    }

    /// Lets only this server stand for election. The others still vote by the rules, so it may lose.
    private func nominate(_ server: Int, toBecome role: Role) {
        guard require(server, isUp: true) else { return }
        let name = RunScript.name(server)
        guard cluster.leader != server else { return tell("Nothing happens, because \(name) leads already.") }
        func hasSucceeded() -> Bool {
            guard let status = cluster.status(server) else { return false }
            // A deposed leader may not know it yet.
            return status.role == .leader ? status.term == ledTerms.values.max() : status.role == role
        }
        let rival = servers.first { $0 != server && cluster.status($0)?.role == .candidate }
        candidates = [server]
        defer { candidates = nil }
        // No timer runs out while a leader is heard, so that leader must hand over.
        if let leader = cluster.leader, cluster.areConnected(leader, server) {
            tell("The operator asks \(RunScript.name(leader)) to hand over to \(name).")
            _ = cluster.ask(.transfer(to: cluster.id(server)), at: leader)
        }
        run(upTo: Self.patience, until: hasSucceeded)
        guard !hasSucceeded() else { return }
        tell("Server \(name) has not become a \(role.rawValue).")
        guard role == .candidate, let rival else { return }
        tell("Two servers stand in the same term if one line names both: stand \(RunScript.name(rival)) \(name)")
    }

    /// Lets the timers of these servers run out shortly after each other, and makes all their pre-votes arrive at the same time.
    private func nominateTogether(_ some: [Int]) {
        guard some.allSatisfy({ require($0, isUp: true) }) else { return }
        if let leader = cluster.leader, some.contains(where: { $0 == leader || cluster.areConnected(leader, $0) }) {
            return tell("Nothing happens, because \(RunScript.name(leader)) still leads. Crash it, or cut it off.")
        }
        candidates = []
        defer { (candidates, cluster.lateness) = (nil, nil) }
        // Servers grant no pre-vote for 150 ms after the last message from a leader.
        run(upTo: 160)
        let arrival = cluster.now + UInt64(some.count) * Self.turn * 1_000_000
        cluster.lateness = { [unowned cluster] message in
            if case .preVoteResponse? = message.raft?.body { arrival - min(arrival, cluster.now) } else { 0 }
        }
        // In this order, no pre-candidate gets a request to which it would give way.
        for server in some.sorted(by: { cluster.givesWay($1, to: $0) }) {
            candidates = [server]
            cluster.endElectionTimeout(of: server)
            run(upTo: Self.turn)
        }
        func isCandidate(_ server: Int) -> Bool { cluster.status(server)?.role == .candidate }
        candidates = []
        run(upTo: 100) { some.allSatisfy(isCandidate) }
        for server in some where !isCandidate(server) && !cluster.isLeader(server) {
            tell("Server \(RunScript.name(server)) has not become a candidate.")
        }
    }

    private func change(_ changes: [MemberChange]) {
        guard let leader = findLeader() else { return }
        let request = cluster.ask(.change(changes), at: leader)
        run(upTo: 50)
        switch cluster.outcome(of: request, within: 0) {
        case .changed?: tell("The change of members is committed.")
        case .refused(_, let refusal)?: tell("The change of members is refused: \(refusal).")
        default: tell("The change of members is not committed so far.")
        }
    }
}

extension RunScript.Line {
    fileprivate var isNarration: Bool { if case .say = action { true } else { false } }
}

extension RunScript.Loss {
    fileprivate func applies(to message: PeerMessage, from: Int, to: Int) -> Bool {
        guard links.from.contains(from), links.to.contains(to) else { return false }
        switch (kind, message.raft?.body) {
        case (.all, _), (.votes, .voteRequest?), (.votes, .voteResponse?), (.appends, .appendRequest?): return true
        case (.new, .appendRequest(let request)?): return request.entries.contains { $0.term == message.raft?.term }
        default: return false
        }
    }
}

extension PeerMessage {
    fileprivate var raft: Message? { if case .raft(let message) = self { message } else { nil } }
}
