import Raft
import TupleSpace

/// Unanswered commands that came to this server. It keeps them to send them to a new leader, and to find the client when it applies them.
struct PendingCommands: Sendable {
    struct Pending: Sendable {
        /// The command in the encoding that batches use.
        var command: [UInt8]
        /// The first request with this command, and later requests with the same one. Nearly always there is only one, which needs no array.
        var token: RequestToken
        var laterTokens: [RequestToken] = []
        /// The order of arrival. Commands are sent again in this order, so that simulations with the same seed are equal.
        var arrival: UInt64
        var arrivedAt: MonotonicTime
        /// When the command was last sent; nil if it is not on its way.
        var sentAt: MonotonicTime?
        var timesSent = 0
        /// Whether the command waits in the queue of a lane, which limits how long it waits.
        var isQueued = false
        /// The size of all pending commands when this one was sent.
        var bytesInFlight: Int
        /// The time by which the state machine must know the command, or must have answered it if it waits there.
        var answerBy: MonotonicTime
        /// The end of this server's log when the command came. Earlier entries can only have an earlier attempt.
        var lastIndex: LogIndex
    }

    /// Commands on their way to the state machine. They are checked several times a second.
    private var inFlight: [CommandKey: Pending] = [:]
    /// Takes and transactions that wait in the state machine. There may be very many, and they need no frequent checks.
    private var waiting: [CommandKey: Pending] = [:]
    private var arrivals: UInt64 = 0
    /// The size of all commands.
    private(set) var byteCount = 0

    var inFlightCount: Int { inFlight.count }
    var count: Int { inFlight.count + waiting.count }

    subscript(key: CommandKey) -> Pending? { inFlight[key] ?? waiting[key] }

    /// - Parameter isSent: whether the command is sent at once, as nearly all are.
    /// - Returns: false if the same command waits here already; the token then waits with it.
    mutating func insert(
        _ key: CommandKey, command: [UInt8], token: RequestToken, at now: MonotonicTime, answerBy: MonotonicTime,
        isSent: Bool, after lastIndex: LogIndex
    ) -> Bool {
        if !waiting.isEmpty, waiting[key]?.join(token) != nil { return false }
        let fresh = Pending(
            command: command, token: token, arrival: arrivals + 1, arrivedAt: now, sentAt: isSent ? now : nil,
            timesSent: isSent ? 1 : 0, bytesInFlight: byteCount + command.count, answerBy: answerBy,
            lastIndex: lastIndex)
        if var known = inFlight.updateValue(fresh, forKey: key) {
            known.join(token)
            inFlight[key] = known
            return false
        }
        arrivals += 1
        byteCount += command.count
        return true
    }

    mutating func sent(_ key: CommandKey, at now: MonotonicTime) {
        inFlight[key]?.sent(at: now, bytesInFlight: byteCount)
    }

    /// Takes back `sent`, because the command was queued or refused instead.
    mutating func notSent(_ key: CommandKey, isQueued: Bool) {
        inFlight[key]?.notSent(isQueued: isQueued)
    }

    /// - Returns: false if the command is no longer queued, because it has been answered.
    @discardableResult
    mutating func leaveQueue(_ key: CommandKey) -> Bool {
        guard let index = inFlight.index(forKey: key), inFlight.values[index].isQueued else { return false }
        inFlight.values[index].isQueued = false
        return true
    }

    /// Notes that the command waits in the state machine, so that it is not sent again.
    mutating func waits(_ key: CommandKey, until: MonotonicTime) {
        guard var pending = inFlight.removeValue(forKey: key) else { return }
        pending.answerBy = until
        waiting[key] = pending
    }

    /// Notes that the command no longer waits in the state machine. Its answer did not come here, so it is sent again.
    mutating func waitsNoMore(_ key: CommandKey, answerBy: MonotonicTime) {
        guard var pending = waiting.removeValue(forKey: key) else { return }
        pending.answerBy = answerBy
        inFlight[key] = pending
    }

    mutating func remove(_ key: CommandKey) -> Pending? {
        guard let pending = inFlight.removeValue(forKey: key) ?? waiting.removeValue(forKey: key) else { return nil }
        byteCount -= pending.command.count
        return pending
    }

    /// The commands on their way, in order of arrival.
    func keysInFlight(where condition: (Pending) -> Bool) -> [CommandKey] { Self.keys(of: inFlight, where: condition) }

    /// The commands that wait in the state machine, in order of arrival.
    func keysWaiting(where condition: (CommandKey, Pending) -> Bool) -> [CommandKey] {
        waiting.filter { condition($0.key, $0.value) }.sorted { $0.value.arrival < $1.value.arrival }.map(\.key)
    }

    var allKeys: [CommandKey] {
        (Array(inFlight) + Array(waiting)).sorted { $0.value.arrival < $1.value.arrival }.map(\.key)
    }

    private static func keys(of pending: [CommandKey: Pending], where condition: (Pending) -> Bool) -> [CommandKey] {
        pending.filter { condition($0.value) }.sorted { $0.value.arrival < $1.value.arrival }.map(\.key)
    }
}

extension PendingCommands.Pending {
    var tokens: [RequestToken] { [token] + laterTokens }

    mutating func sent(at now: MonotonicTime, bytesInFlight: Int) {
        sentAt = now
        timesSent += 1
        self.bytesInFlight = bytesInFlight
    }

    mutating func notSent(isQueued: Bool) {
        sentAt = nil
        timesSent -= 1
        self.isQueued = isQueued
    }

    /// Whether another copy of the command may follow the one in this entry.
    func mayRecur(after index: LogIndex) -> Bool { timesSent > 1 || index <= lastIndex }

    func isLate(_ lateness: Lateness) -> Bool { lateness.isLate(answerBy, token) }

    mutating func join(_ newcomer: RequestToken) {
        laterTokens.append(newcomer)
        // A client that repeats its request many times has given up the earlier ones.
        if laterTokens.count > 3 { token = laterTokens.removeFirst() }
    }
}
