import BlogModel
import ByteCoding
import Glibc
import Synchronization
import TupleSpace

/// Keeps one user's programs from writing faster than this server's index follows.
///
/// Each post waits until the index has applied everything before it, and the log commits much more than the index can apply. So a server answers
/// the commands of the user who causes a backlog with `busy`, before they enter the log.
///
/// That alone lets bulk commands take all processors, and fill every queue that a post passes. So while other users
/// write, a user in debt may have only one bulk command in flight, and after a refusal none until the debt is paid.
package final class IndexShares: Sendable {
    /// The bytes of a user's commands that may be on their way to the index, and one command more.
    static let pendingBytes = 256 << 10
    /// A command that fails never reaches the index, so this many pending bytes are forgotten in a second.
    private static let forgottenBytes = 4.0 * Double(pendingBytes)
    /// The index charges a command only when it is done with it. So the admission already costs this many seconds for each byte.
    private static let advance = 2e-7
    /// A user who takes more than this part of the index's time runs into debt.
    private static let share = 0.1
    /// In seconds: the debt from which a user counts as the cause of a backlog, and the highest debt.
    private static let debts = 0.03...0.5
    static let toleratedLag = Duration.milliseconds(200)
    /// The size from which a command counts as bulk.
    static let bulkBytes = 8 << 10
    /// How long a user counts as active after a write.
    static let activeTime = Duration.seconds(30)
    /// The table is emptied when it has this many users. A flood fills its own entry again at once.
    private static let userLimit = 10_000

    private struct Use {
        var bytes = 0.0
        var debt = 0.0
        var lastCommand: (session: SessionID, sequence: UInt64)?
        /// The bulk commands that may not be applied yet. One that is lost is forgotten with the debt.
        var bulkCommands: [(session: SessionID, sequence: UInt64, bytes: Int)] = []
        /// Whether bulk commands are refused until the debt is paid.
        var isPaused = false
        var time: ContinuousClock.Instant
    }

    private typealias Write = (user: String, time: ContinuousClock.Instant)

    private let uses = Mutex<[String: Use]>([:])
    /// The newest write, and the newest one of another user.
    private let writes = Mutex<(last: Write?, other: Write?)>((nil, nil))
    private let index = Mutex<(progress: IndexProgress, log: FailureLog)?>(nil)
    private let now: @Sendable () -> ContinuousClock.Instant

    package init(now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }) { self.now = now }

    package func watch(_ progress: IndexProgress, log: FailureLog) { index.withLock { $0 = (progress, log) } }

    /// Screens a program's command. Operators and callers without a name have no limit.
    package func refusal(
        of operation: UnsafeRawBufferPointer, under header: CommandHeader, in machine: StateMachine
    ) -> Failure? {
        guard !header.caller.isEmpty, !Credential.isServer(header.caller), header.caller != Credential.operator.text,
            Self.namesIndexedSpace(operation), let (progress, log) = index.withLock({ $0 })
        else { return nil }
        var writer = ByteWriter()
        header.encode(into: &writer)
        writer.write(raw: UnsafeRawBufferPointer(rebasing: operation.prefix(1)))
        let user = String(decoding: writer.bytes.withUnsafeBytes(machine.sender(ofCommand:)), as: UTF8.self)
        func isApplied(_ session: SessionID, _ sequence: UInt64) -> Bool {
            if session == header.session, sequence < header.acknowledgedBelow || header.acknowledged.contains(sequence)
            {
                return true
            }
            var earlier = header
            (earlier.session, earlier.sequence) = (session, sequence)
            return machine.isRepetition(operation, under: earlier)
        }
        func lag() -> Duration { progress.lag(behind: machine.lastPosition, at: now()) }
        if let failure = refusal(for: user, bytes: operation.count, isApplied: isApplied, lag: lag) {
            log.record(failure, failingTo: "accept a program's write")
            return failure
        }
        admit((header.session, header.sequence), bytes: operation.count, for: user)
        return nil
    }

    func refusal(for user: String, bytes: Int, isApplied: (SessionID, UInt64) -> Bool, lag: () -> Duration) -> Failure?
    {
        let use = change(user) { $0.bulkCommands.removeAll { isApplied($0.session, $0.sequence) } }
        let isBulk = bytes >= Self.bulkBytes
        let overlaps = isBulk && !use.bulkCommands.isEmpty
        let isOverfull = overlaps && use.bulkCommands.reduce(bytes) { $0 + $1.bytes } > Self.pendingBytes
        // The bytes may be those of failed commands. So a user who waits for each response goes on while the index is close behind.
        let isAhead =
            use.bytes > Double(Self.pendingBytes)
            && (use.lastCommand.map(isApplied) == false || lag() > Self.toleratedLag / 4)
        let isInDebt = use.debt > Self.debts.lowerBound
        let causesBacklog = isAhead || isOverfull || isInDebt && lag() > Self.toleratedLag
        if isBulk, use.isPaused || isInDebt && (overlaps || causesBacklog), hasActiveUser(besides: user) {
            change(user) { $0.isPaused = true }
            return Failure(
                .busy,
                "the bulk writes of \(user) have taken a tenth of this server's time for indexing, which is the limit while others write; try again in 5 seconds, with one command at a time"
            )
        }
        guard causesBacklog else { return nil }
        return Failure(
            .busy,
            "this server's index of posts is behind the writes of \(user) by more than 256 KiB or 200 ms, which is the limit; try again"
        )
    }

    private func hasActiveUser(besides user: String) -> Bool {
        guard let write = writes.withLock({ $0.last?.user == user ? $0.other : $0.last }) else { return false }
        return now() - write.time < Self.activeTime
    }

    func admit(_ command: (session: SessionID, sequence: UInt64), bytes: Int, for user: String) {
        change(user) { use in
            use.bytes = min(Self.forgottenBytes, use.bytes + Double(bytes))
            use.debt = min(Self.debts.upperBound, use.debt + Double(bytes) * Self.advance)
            use.lastCommand = command
            if bytes >= Self.bulkBytes { use.bulkCommands.append((command.session, command.sequence, bytes)) }
        }
    }

    /// Notes that the index has applied changes of a user.
    package func charge(_ user: String, bytes: Int, time: Duration) {
        guard !user.isEmpty, !Credential.isServer(user) else { return }
        let use = change(user) { use in
            use.bytes = max(0, use.bytes - Double(bytes))
            use.debt = min(Self.debts.upperBound, use.debt + time / .seconds(1))
        }
        writes.withLock { writes in
            if writes.last?.user != user { writes.other = writes.last }
            writes.last = (user, use.time)
        }
    }

    @discardableResult
    private func change(_ user: String, _ body: (inout Use) -> Void) -> Use {
        uses.withLock { uses in
            let now = now()
            var use = uses[user] ?? Use(time: now)
            let seconds = (now - use.time) / .seconds(1)
            use.bytes = max(0, use.bytes - seconds * Self.forgottenBytes)
            use.debt = max(0, use.debt - seconds * Self.share)
            if use.debt == 0 {
                use.isPaused = false
                use.bulkCommands = []
            }
            use.time = now
            body(&use)
            if uses.count >= Self.userLimit { uses.removeAll() }
            uses[user] = use
            return use
        }
    }

    /// The indexed spaces in which members can write or take many tuples.
    private static let spaces = [BlogSpaces.posts, BlogSpaces.relations, BlogSpaces.own].map { Array($0.utf8) }

    /// Needs no decoding. The byte before a name is its length, or 0 if a client has padded that number.
    private static func namesIndexedSpace(_ operation: UnsafeRawBufferPointer) -> Bool {
        guard let start = operation.baseAddress else { return false }
        return spaces.contains { name in
            var rest = 1
            while rest < operation.count, let found = memchr(start + rest, Int32(name[0]), operation.count - rest) {
                rest = start.distance(to: UnsafeRawPointer(found))
                let length = Int(operation[rest - 1])
                if length == name.count || length == 0, operation[rest...].starts(with: name) { return true }
                rest += 1
            }
            return false
        }
    }
}
