import ByteCoding
import Replica
import Simulation
import TupleSpace

/// Starling's own core and log in the simulator, with three servers and a client for each user. The story comes
/// from their messages, replies and states.
struct StarlingServers: Design {
    private static let space = "blog"
    private static let any = Template([.any, .any, .any])
    /// The time for one moment, which is enough for an election, and for all servers to catch up.
    private static let momentMilliseconds: UInt64 = 1_500

    private struct Request {
        var user: User
        var server: Int
        var words: String
        var operation: UInt64
        /// The message of a write.
        var message: String?
    }

    private let cluster: SimulatedCluster
    private let watch: MessageWatch
    private let users: [User]
    private let clients: [SimulatedClient]
    private var open: [Request] = []
    private var written: [String] = []
    private var taken: [(user: User, message: String)] = []
    private var violations: [String] = []
    private var leader: Int?
    /// The leader that was stopped instead of the naming or the recovery server.
    private var stopped: Int?

    var recording: RunRecording? { cluster.recording() }

    var story: Story {
        get { watch.story }
        set { watch.story = newValue }
    }

    /// - Parameter seed: the seed of the simulator. It does not change the story.
    /// - Parameter options: for tests, which disable a defence of Starling.
    init(users: [User], seed: UInt64 = 1, options: SimulationOptions = SimulationOptions()) {
        self.users = users
        let count = User.allCases.count
        let cluster = SimulatedCluster.scripted(servers: count, seed: seed, options)
        let watch = MessageWatch(
            Story(design: "Starling: three servers, one log", places: (0..<count).map(MessageWatch.name)))
        cluster.drops = { watch.loses($0, from: $1, to: $2) }
        // The machines stand in a row, as in the second design.
        for from in 0..<count {
            for to in 0..<count where to != from {
                cluster.setDistance(from: from, to: to, milliseconds: UInt64(abs(from - to)) * 2)
            }
        }
        cluster.awaitLeader()
        clients = users.map { _ in cluster.addScriptedClient() }
        self.cluster = cluster
        self.watch = watch
        noteLeader()
    }

    // MARK: - Acts

    mutating func perform(_ acts: [Act]) {
        for act in acts {
            begin(act)
            // This is shorter than any delay between two servers. It keeps the order of the acts independent of chance.
            cluster.run(milliseconds: 1)
        }
        let end = cluster.now + Self.momentMilliseconds * 1_000_000
        while waitForEvents(until: end) {
            noteLeader()
            hearAnswers()
        }
        for act in acts {
            if case .restart(.home(let user)) = act { noteState(of: user.rawValue) }
        }
    }

    private mutating func begin(_ act: Act) {
        switch act {
        case .write(let message, let user):
            let tuple = Tuple([.string("\(user)"), .string("lab"), .string(message)])
            ask(.write(space: Self.space, tuple: tuple), "write \(message)", message, by: user)
        case .take(let user):
            ask(.take(space: Self.space, template: Self.any, timeout: .forever, holds: false), "take", nil, by: user)
        case .stop(let machine):
            let server = server(for: machine)
            stopped = server
            stop(server)
            let role = server == leader ? ", the leader," : ""
            note(.stop(at: server), "stops", "\(watch.name(server))\(role) stops.")
        case .start(let machine):
            let server = server(for: machine)
            start(server)
            note(.start(at: server), "starts", "\(watch.name(server)) runs again.")
        case .restart(let machine):
            let server = server(for: machine)
            stop(server)
            start(server)
            note(.start(at: server), "restarts", "\(watch.name(server)) restarts, and its memory is empty.")
        }
    }

    private func stop(_ server: Int) {
        watch.stops(server)
        cluster.crash(server)
    }

    private func start(_ server: Int) {
        watch.isUp[server] = true
        cluster.restart(server)
    }

    /// The server that takes the place of a machine. Starling has no special servers except the leader, which
    /// stands for the naming and the recovery server.
    private func server(for machine: Machine) -> Int {
        switch machine {
        case .home(let user): user.rawValue
        case .naming, .recovery: stopped.flatMap { cluster.isUp($0) ? nil : $0 } ?? leader ?? 0
        }
    }

    /// Sends a request to the user's own server, or to the next one if that is down.
    private mutating func ask(_ operation: TupleSpace.Operation, _ words: String, _ message: String?, by user: User) {
        let own = user.rawValue
        let count = cluster.serverCount
        let server = (own..<own + count).map { $0 % count }.first { cluster.isUp($0) } ?? own
        let phrase = message.map { "write \"\($0)\"" } ?? "take a message"
        let reason = server == own ? "" : ", since \(watch.name(own)) is down"
        note(.note(at: server), "\(user): \(words)", "\(user) asks \(watch.name(server)) to \(phrase)\(reason).")
        watch.expect(operation, words)
        let number = cluster.begin(operation, by: clients[user.rawValue], at: server)
        open.append(Request(user: user, server: server, words: words, operation: number, message: message))
    }

    // MARK: - Observation

    /// - Returns: false if nothing more happened before `end`.
    private func waitForEvents(until end: UInt64) -> Bool {
        guard cluster.now < end else { return false }
        return cluster.run(upTo: (end - cluster.now) / 1_000_000) { cluster in
            cluster.leader != nil && cluster.leader != leader || open.contains { reply(to: $0) != nil }
        }
    }

    private func reply(to request: Request) -> Reply? { clients[request.user.rawValue].replies[request.operation] }

    private func note(_ shape: Step.Shape, _ label: String, _ sentence: String) {
        cluster.tell(sentence.asSentence, as: .story)
        watch.story.steps.append(Step(shape, label, sentence))
    }

    private mutating func noteLeader() {
        guard let now = cluster.leader, now != leader else { return }
        leader = now
        note(.note(at: now), "leads", "\(watch.name(now)) is the leader.")
    }

    private func noteState(of server: Int) {
        guard let holding = holding(of: server), !holding.messages.isEmpty else { return }
        note(
            .note(at: server), "holds \(holding.messages.joined(separator: ", "))",
            "It has read its own log: \(holding.sentence).")
    }

    private mutating func hearAnswers() {
        for request in open {
            guard let reply = reply(to: request) else { continue }
            open.removeAll { $0.operation == request.operation }
            let user = request.user
            switch reply {
            case .written:
                let message = request.message ?? ""
                written.append(message)
                note(.note(at: request.server), "\(user): written", "\(user) is told that \"\(message)\" is written.")
            case .found(let stored, _):
                let message = Self.message(stored.tuple)
                taken.append((user, message))
                note(.note(at: request.server), "\(user): gets \(message)", "\(user) gets \"\(message)\".")
            default: violations.append("\(user) is answered \(reply)")
            }
        }
    }

    private static func message(_ tuple: Tuple) -> String {
        if case .string(let text) = tuple.fields.last { text } else { "\(tuple)" }
    }

    private func holding(of server: Int) -> Observation.Holding? {
        let query = Query.readAll(space: Self.space, template: Self.any, page: Page(limit: 100))
        guard let machine = cluster.machine(server), case .tuples(let tuples, _) = machine.answer(query) else {
            return nil
        }
        return Observation.Holding(
            place: watch.name(server), messages: tuples.map { Self.message($0.tuple) }, fingerprint: machine.digest)
    }

    var observation: Observation {
        Observation(
            holdings: (0..<cluster.serverCount).compactMap(holding), taken: taken, written: written,
            unanswered: open.map { "\($0.user)'s \"\($0.words)\"" }, violations: violations)
    }

    /// Starts all servers again. The simulator's checkers then compare them with the log.
    mutating func finish() {
        for user in User.allCases where !cluster.isUp(user.rawValue) { perform([.start(.home(user))]) }
        watch.isOver = true
        if let failure = cluster.recover() { violations.append(failure) }
    }
}
