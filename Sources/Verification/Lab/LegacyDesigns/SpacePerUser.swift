/// The first design: every user has a tuplespace in the memory of their own machine, and a naming server knows all tuplespaces. Writers write to each
/// of them. The tuplespaces announce what is written. A recovery server keeps these messages, and returns them to a tuplespace that restarts.
struct SpacePerUser: Design {
    /// Corrections of the design. With all of them, the model shows none of the design's failures.
    struct Repairs: OptionSet {
        let rawValue: Int
        /// Tuplespaces do not announce messages that the recovery server returns.
        static let silentReplays = Repairs(rawValue: 1 << 0)
        /// Users remember the answer of the naming server, and use it when the server is down.
        static let rememberedNames = Repairs(rawValue: 1 << 1)
        /// Every tuplespace stores its tuples on its own disk.
        static let ownDisks = Repairs(rawValue: 1 << 2)
    }

    private enum Place: Equatable {
        case user(User), naming, space(User), recovery
    }

    private struct Packet {
        var from: Place
        var to: Place
        var body: Body

        enum Body {
            case whoIsThere
            /// The answer to `whoIsThere` or to a write. Its receiver continues.
            case goOn
            case write(String)
            /// The announcement of a write.
            case wrote(String)
            case started
            case thatIsAll
        }
    }

    private struct Space {
        var messages: [String] = []
        var isUp = true
        /// Whether the space waits for its former messages, and serves nobody.
        var isRecovering = false
        /// The messages that this space has announced, in this order. The recovery server keeps them.
        var manifest: [String] = []
    }

    /// A message that a user writes to one space after another.
    private struct Task {
        var user: User
        var message: String
        var left: [User]
    }

    var story: Story
    private(set) var observation = Observation()
    private let repairs: Repairs
    private let users: [User]
    private let places: [Place]
    /// Packets on their way. They arrive in the order in which they were sent.
    private var packets: [Packet] = []
    private var spaces: [Space]
    private var tasks: [Task] = []
    private var namingIsUp = true
    private var recoveryIsUp = true

    /// - Parameter writers: users that have their own lifeline.
    init(users: [User], writers: [User], repairs: Repairs = []) {
        self.users = users
        self.repairs = repairs
        places = writers.map { .user($0) } + [.naming] + users.map { .space($0) } + [.recovery]
        spaces = users.map { _ in Space() }
        story = Story(
            design: "The first design: a tuplespace for each user, a naming server, a recovery server",
            places: places.map { Self.name($0).replacing("the ", with: "") })
        look()
    }

    // MARK: - Acts

    mutating func perform(_ acts: [Act]) {
        for act in acts { begin(act) }
        while !packets.isEmpty { deliver(packets.removeFirst()) }
        for task in tasks {
            note(
                .user(task.user), "no answer",
                "\(task.user) gets no answer: \"\(task.message)\" is not written everywhere.", isTrouble: true)
            observation.unanswered.append("\(task.user)'s write of \"\(task.message)\"")
        }
        tasks.removeAll()
        look()
    }

    private mutating func begin(_ act: Act) {
        switch act {
        case .write(let message, let user):
            tasks.append(Task(user: user, message: message, left: users))
            send(.whoIsThere, from: .user(user), to: .naming)
        case .stop(let machine): set(machine, isUp: false)
        case .start(let machine): set(machine, isUp: true)
        case .restart(.home(let user)):
            note(.space(user), "restarts", "\(Self.name(.space(user))) restarts, and its memory is empty.")
            guard !repairs.contains(.ownDisks) else { return }
            spaces[user.rawValue].messages = []
            spaces[user.rawValue].isRecovering = true
            send(.started, from: .space(user), to: .recovery)
        case .take, .restart: preconditionFailure("no schedule of this design takes, or restarts one of its servers")
        }
    }

    private mutating func set(_ machine: Machine, isUp: Bool) {
        let place: Place
        switch machine {
        case .naming: (place, namingIsUp) = (.naming, isUp)
        case .recovery: (place, recoveryIsUp) = (.recovery, isUp)
        case .home(let user): (place, spaces[user.rawValue].isUp) = (.space(user), isUp)
        }
        let at = number(place)
        story.steps.append(
            Step(
                isUp ? .start(at: at) : .stop(at: at), isUp ? "starts" : "stops",
                "\(Self.name(place)) \(isUp ? "runs again" : "stops")."))
    }

    // MARK: - Packets

    private mutating func send(_ body: Packet.Body, from: Place, to: Place) {
        packets.append(Packet(from: from, to: to, body: body))
    }

    private mutating func deliver(_ packet: Packet) {
        guard isUp(packet.to) else { return lose(packet) }
        switch (packet.body, packet.to) {
        case (.whoIsThere, _):
            let names = users.map(\.description).joined(separator: " and ")
            say(packet, "users?", "\(Self.name(packet.from)) asks the naming server who is there: \(names).")
            send(.goOn, from: .naming, to: packet.from)
        case (.goOn, .user(let user)): goOn(user)
        case (.write(let message), .space(let user)): write(message, to: user, packet)
        case (.wrote(let message), _): log(message, packet)
        case (.started, _): replay(packet)
        case (.thatIsAll, .space(let user)): spaces[user.rawValue].isRecovering = false
        default: break
        }
    }

    private mutating func lose(_ packet: Packet) {
        story.steps.append(
            Step(
                .lost(from: number(packet.from), to: number(packet.to)), words(packet.body),
                "\(Self.name(packet.from)) calls \(Self.name(packet.to)), which is down.", isTrouble: true))
        switch (packet.body, packet.from) {
        case (.whoIsThere, .user(let user)) where repairs.contains(.rememberedNames): goOn(user)
        case (.started, .space(let user)):
            note(
                .space(user), "waits", "\(Self.name(.space(user))) waits for its tuples, and serves nobody.",
                isTrouble: true)
        default: break
        }
    }

    /// Makes the user write to the next space, or finishes the task.
    private mutating func goOn(_ user: User) {
        guard let place = tasks.firstIndex(where: { $0.user == user }) else { return }
        let message = tasks[place].message
        if tasks[place].left.isEmpty {
            tasks.remove(at: place)
            observation.written.append(message)
        } else {
            let next = tasks[place].left.removeFirst()
            send(.write(message), from: .user(user), to: .space(next))
        }
    }

    private mutating func write(_ message: String, to user: User, _ packet: Packet) {
        let space = Self.name(.space(user))
        let isReplay = packet.from == .recovery
        if spaces[user.rawValue].isRecovering, !isReplay {
            return say(packet, "write \(message)", "\(space) does not serve yet.", isTrouble: true)
        }
        spaces[user.rawValue].messages.append(message)
        let copies = spaces[user.rawValue].messages.count { $0 == message }
        say(
            packet, "write \(message)",
            "\(Self.name(packet.from)) writes \"\(message)\" to \(space)\(copies > 1 ? ", which has it already" : "").",
            isTrouble: copies > 1)
        if !isReplay { send(.goOn, from: packet.to, to: packet.from) }
        if isReplay, repairs.contains(.silentReplays) { return }
        send(.wrote(message), from: packet.to, to: .recovery)
    }

    private mutating func log(_ message: String, _ packet: Packet) {
        guard case .space(let user) = packet.from else { return }
        spaces[user.rawValue].manifest.append(message)
        let copies = spaces[user.rawValue].manifest.count { $0 == message }
        say(
            packet, "wrote \(message)",
            "\(Self.name(packet.from)) announces the write; the recovery server notes it"
                + (copies > 1 ? ", now \(copies.times)." : "."), isTrouble: copies > 1)
    }

    /// Returns each message by an ordinary write, which was the mistake of this design.
    private mutating func replay(_ packet: Packet) {
        guard case .space(let user) = packet.from else { return }
        let manifest = spaces[user.rawValue].manifest
        say(
            packet, "started",
            "\(Self.name(packet.from)) asks the recovery server for what it had: \(manifest.counted).")
        for message in manifest { send(.write(message), from: .recovery, to: packet.from) }
        send(.thatIsAll, from: .recovery, to: packet.from)
    }

    // MARK: - Narration

    private func isUp(_ place: Place) -> Bool {
        switch place {
        case .user: true
        case .naming: namingIsUp
        case .recovery: recoveryIsUp
        case .space(let user): spaces[user.rawValue].isUp
        }
    }

    private func words(_ body: Packet.Body) -> String {
        switch body {
        case .whoIsThere: "users?"
        case .write(let message): "write \(message)"
        case .wrote(let message): "wrote \(message)"
        case .started: "started"
        case .goOn, .thatIsAll: "done"
        }
    }

    private static func name(_ place: Place) -> String {
        switch place {
        case .user(let user): "\(user)"
        case .naming: "the naming server"
        case .recovery: "the recovery server"
        case .space(let user): "\(user)'s space"
        }
    }

    private func number(_ place: Place) -> Int { places.firstIndex(of: place) ?? 0 }

    private mutating func say(_ packet: Packet, _ label: String, _ sentence: String, isTrouble: Bool = false) {
        let shape = Step.Shape.message(from: number(packet.from), to: [number(packet.to)])
        story.steps.append(Step(shape, label, sentence, isTrouble: isTrouble))
    }

    private mutating func note(_ place: Place, _ label: String, _ sentence: String, isTrouble: Bool = false) {
        let shape = Step.Shape.note(at: number(place))
        story.steps.append(Step(shape, label, sentence, isTrouble: isTrouble))
    }

    private mutating func look() {
        observation.holdings = users.filter { spaces[$0.rawValue].isUp }.map {
            Observation.Holding(place: Self.name(.space($0)), messages: spaces[$0.rawValue].messages)
        }
    }
}
