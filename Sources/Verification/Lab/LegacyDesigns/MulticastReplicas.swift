import Simulation

/// The second design: every user has a replica of the tuplespace in the memory of their own machine. The replica carries out its user's operations at
/// once, and multicasts them. All replicas that hear an operation do the same.
struct MulticastReplicas: Design {
    /// Corrections of the design. With all of them, the model shows none of the design's failures.
    struct Repairs: OptionSet {
        let rawValue: Int
        /// Replicas do not multicast the operations that they have heard.
        static let silentListeners = Repairs(rawValue: 1 << 0)
        /// A replica remembers a take that finds nothing, and continues to listen.
        static let patientTakes = Repairs(rawValue: 1 << 1)
        /// All operations go to Alice's replica first, which sends them to the others in one order.
        static let oneOrder = Repairs(rawValue: 1 << 2)
    }

    private enum Operation {
        case write(String, by: User)
        case take(by: User)

        var user: User {
            switch self {
            case .write(_, let user), .take(let user): user
            }
        }
    }

    private struct Packet {
        var from: User
        var to: User
        var operation: Operation
        /// Whether the packet asks Alice's replica to order the operation. No replica has carried it out yet.
        var isRequest = false
    }

    private struct Replica {
        var messages: [String] = []
        /// Takes that wait for a message, the oldest first.
        var waiting: [User] = []
        /// Whether the replica's only thread waits for a message, and so does not listen.
        var hangs = false
    }

    /// The number of packets of one moment that are drawn, and the number that are delivered. The lab ends a longer exchange.
    static let drawn = 8
    static let delivered = 500

    var story: Story
    private(set) var observation = Observation()
    private let repairs: Repairs
    private let users: [User]
    private var packets = EventQueue<Packet>()
    /// The virtual time in milliseconds.
    private var now: UInt64 = 0
    private var replicas: [Replica]
    /// Operations that have no answer yet.
    private var open: [Operation] = []
    private var deliveries = 0

    init(users: [User], repairs: Repairs = []) {
        self.users = users
        self.repairs = repairs
        replicas = users.map { _ in Replica() }
        story = Story(
            design: "The second design: a replica for each user, and multicasts between them",
            places: users.map(Self.name))
    }

    private static func name(_ user: User) -> String { "\(user)'s replica" }

    // MARK: - Acts

    mutating func perform(_ acts: [Act]) {
        deliveries = 0
        for act in acts { begin(act) }
        while deliveries < Self.delivered, let (time, packet) = packets.pop() {
            now = time
            deliveries += 1
            deliver(packet)
        }
        if packets.count > 0 { endStorm() }
        look()
    }

    private mutating func begin(_ act: Act) {
        switch act {
        case .write(let message, let user): ask(.write(message, by: user))
        case .take(let user): ask(.take(by: user))
        case .restart(.home(let user)):
            replicas[user.rawValue] = Replica()
            note(user, "restarts", "\(Self.name(user)) restarts, and its memory is empty.")
        case .restart, .stop, .start: preconditionFailure("this design has no such machine, or none that stays down")
        }
    }

    /// Passes an operation to the user's own replica.
    private mutating func ask(_ operation: Operation) {
        let user = operation.user
        open.append(operation)
        guard !replicas[user.rawValue].hangs else {
            return note(
                user, "no answer", "\(user) wants to \(phrase(operation)), and \(Self.name(user)) does not answer.",
                isTrouble: true)
        }
        if repairs.contains(.oneOrder), user != .alice {
            return packets.plan(Packet(from: user, to: .alice, operation: operation, isRequest: true), at: now + 1)
        }
        multicast(operation, from: user)
        let removed = apply(operation, at: user)
        guard let removed else {
            return note(
                user, words(operation),
                "\(user) wants to \(phrase(operation)): \(state(of: user, called: Self.name(user))).",
                isTrouble: replicas[user.rawValue].hangs)
        }
        let isSecond = observation.taken.count { $0.message == removed } > 1
        note(
            user, "take \(removed)",
            "\(user) takes \"\(removed)\"\(isSecond ? ", which somebody has already" : ""): \(state(of: user, called: Self.name(user))).",
            isTrouble: isSecond)
    }

    // MARK: - Multicasts

    private mutating func multicast(_ operation: Operation, from sender: User) {
        for user in users where user != sender {
            // The machines stand in a row.
            let distance = UInt64(abs(user.rawValue - sender.rawValue))
            packets.plan(Packet(from: sender, to: user, operation: operation), at: now + distance)
        }
    }

    private mutating func deliver(_ packet: Packet) {
        guard !replicas[packet.to.rawValue].hangs else { return }
        let isSaidAgain = !repairs.contains(.silentListeners) || packet.isRequest
        if isSaidAgain { multicast(packet.operation, from: packet.to) }
        let removed = apply(packet.operation, at: packet.to)
        guard deliveries <= Self.drawn else { return }
        let what = isSaidAgain ? " and repeats it" : removed.map { " and removes \"\($0)\"" } ?? ""
        story.steps.append(
            Step(
                .message(from: packet.from.rawValue, to: [packet.to.rawValue]), words(packet.operation),
                "\(Self.name(packet.to)) hears \"\(words(packet.operation))\"\(what): \(state(of: packet.to, called: "it")).",
                isTrouble: hasDuplicates(packet.to) || replicas[packet.to.rawValue].hangs
                    || isWrong(removed, packet.operation)))
    }

    /// Whether the replica has removed another message than the user has taken.
    private func isWrong(_ removed: String?, _ operation: Operation) -> Bool {
        guard case .take(let user) = operation, let removed else { return false }
        return observation.taken.last { $0.user == user }?.message != removed
    }

    /// - Returns: the message that this replica has removed, or nil.
    private mutating func apply(_ operation: Operation, at place: User) -> String? {
        let number = place.rawValue
        switch operation {
        case .write(let message, let user):
            if user == place, answer(message) { observation.written.append(message) }
            if replicas[number].waiting.isEmpty {
                replicas[number].messages.append(message)
            } else {
                give(message, to: replicas[number].waiting.removeFirst(), at: place)
            }
            return nil
        case .take(let user):
            guard replicas[number].messages.isEmpty else {
                let message = replicas[number].messages.removeFirst()
                give(message, to: user, at: place)
                return message
            }
            if repairs.contains(.patientTakes) {
                replicas[number].waiting.append(user)
            } else {
                replicas[number].hangs = true
            }
            return nil
        }
    }

    /// Gives a message to a user if this is their own replica. Other replicas only remove it.
    private mutating func give(_ message: String, to user: User, at place: User) {
        guard user == place else { return }
        let place = open.firstIndex { if case .take(by: user) = $0 { true } else { false } }
        guard let place else { return }
        open.remove(at: place)
        observation.taken.append((user, message))
    }

    /// - Returns: whether the writer was still waiting for an answer.
    private mutating func answer(_ message: String) -> Bool {
        let place = open.firstIndex { if case .write(message, by: _) = $0 { true } else { false } }
        guard let place else { return false }
        open.remove(at: place)
        return true
    }

    /// Ends an exchange of messages that would last forever.
    private mutating func endStorm() {
        observation.endless = packets.count
        story.steps.append(
            Step(
                .note(at: 1), "and so on",
                "and so on: the lab shows \(Self.drawn) messages, and ends the storm after \(Self.delivered) in "
                    + "\(now) ms; \(packets.count) more are on their way.", isTrouble: true))
        packets = EventQueue()
    }

    // MARK: - Narration

    private func words(_ operation: Operation) -> String {
        switch operation {
        case .write(let message, _): "write \(message)"
        case .take: "take"
        }
    }

    private func phrase(_ operation: Operation) -> String {
        switch operation {
        case .write(let message, _): "write \"\(message)\""
        case .take: "take a message"
        }
    }

    private func hasDuplicates(_ user: User) -> Bool {
        let messages = replicas[user.rawValue].messages
        return messages.unique.count < messages.count
    }

    private func state(of user: User, called name: String) -> String {
        let replica = replicas[user.rawValue]
        if replica.hangs { return "there is nothing, so \(name) waits and hears nobody" }
        return "\(name) \(replica.messages.isEmpty ? "is empty" : "holds \(replica.messages.counted)")"
    }

    private mutating func note(_ user: User, _ label: String, _ sentence: String, isTrouble: Bool = false) {
        story.steps.append(Step(.note(at: user.rawValue), label, sentence, isTrouble: isTrouble))
    }

    private mutating func look() {
        observation.unanswered = open.map { "\($0.user)'s \"\(words($0))\"" }
        observation.holdings = users.map {
            Observation.Holding(place: Self.name($0), messages: replicas[$0.rawValue].messages)
        }
    }
}
