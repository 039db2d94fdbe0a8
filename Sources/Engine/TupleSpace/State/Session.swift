/// The outcome of a command, as its session remembers it. The command's reply can be encoded from it again, byte for byte.
enum Outcome: Sendable {
    /// The command waits for a tuple.
    case pending(waiter: UInt64)
    case done
    case noMatch
    case written(id: UInt64, Position)
    /// A take that is not acknowledged yet. Its tuple is still in the table, but hidden.
    case held(id: UInt64, Position)
    /// A transaction whose guard holds a tuple, as with `held`, and its encoded reply.
    case holding(id: UInt64, reply: [UInt8])
    /// Any other reply, encoded.
    case encoded([UInt8])

    var retainedBytes: Int {
        switch self {
        case .encoded(let bytes), .holding(_, let bytes): bytes.count
        default: 0
        }
    }

    /// Whether the command must wait for its share of work. Clients repeat it under the same number, so its session must not remember this.
    @inline(__always)
    var isBusy: Bool { failureCode == .busy }

    @inline(__always)
    var failureCode: Failure.Code? {
        guard case .encoded(let bytes) = self, bytes.first == ReplyCode.failed else { return nil }
        return Failure.Code(wireCode: bytes[1])
    }

    /// Whether the command holds a tuple, or waits for one.
    var isOpenTake: Bool {
        switch self {
        case .held, .holding, .pending: true
        case .done, .noMatch, .written, .encoded: false
        }
    }

    /// The tuple that is hidden until the command is acknowledged or released.
    var heldTuple: UInt64? {
        switch self {
        case .held(let id, _), .holding(let id, _): id
        default: nil
        }
    }
}

/// A client's session. It knows which of the client's commands are pending, replied or acknowledged.
///
/// The client numbers its commands. `commands` keeps the outcome of each until the client acknowledges it, so that a repeated command gets
/// the same reply and is not executed again. Of an acknowledged command, only the number remains: below `floor`, or in `ranges` if a lower
/// number is still open, such as that of a waiting take. A range that reaches the floor is merged into it.
struct Session: Sendable {
    struct Command: Sendable {
        var sequence: UInt64
        var outcome: Outcome
    }

    var id: UInt64
    var timeoutMilliseconds: UInt64
    /// The name of the user who opened the session, in UTF-8.
    var caller: [UInt8]
    /// The number of commands that wait for tuples.
    var waiting = 0
    /// The size of the replies that are remembered in encoded form.
    private(set) var keptReplyBytes = 0
    /// All sequence numbers below this one are acknowledged.
    private(set) var floor: UInt64 = 0
    /// The acknowledged numbers at or above the floor. The ranges ascend, and touch neither each other nor the floor.
    private(set) var ranges: ContiguousArray<ClosedRange<UInt64>> = []
    /// Ascending by sequence. The elements before `head` are removed.
    private var commands: ContiguousArray<Command> = []
    private var head = 0

    init(id: UInt64, timeoutMilliseconds: UInt64, caller: [UInt8]) {
        self.id = id
        self.timeoutMilliseconds = timeoutMilliseconds
        self.caller = caller
    }

    /// A session belongs to the user who opened it, even if others learn its number.
    func belongs(to name: UnsafeRawBufferPointer) -> Bool {
        caller.isEmpty || caller.withUnsafeBytes { name.isSame(as: $0) }
    }

    /// An estimate of the session's memory. It is rounded to whole pages, so that few commands change the sum over all sessions.
    var memory: Int {
        let bytes = keptReplyBytes + windowCount * MemoryCost.command + ranges.count * 16
        return bytes & ~4_095
    }

    /// The number of commands that are pending or replied.
    var windowCount: Int { commands.count - head }
    var window: ContiguousArray<Command>.SubSequence { commands[head...] }

    func isAcknowledged(_ sequence: UInt64) -> Bool {
        if sequence < floor { return true }
        if ranges.isEmpty { return false }
        let index = rangeIndex(sequence)
        return index < ranges.count && ranges[index].contains(sequence)
    }

    /// The index of the first range that ends at or above `sequence`.
    private func rangeIndex(_ sequence: UInt64) -> Int {
        var (low, high) = (0, ranges.count)
        while low < high {
            let middle = (low + high) / 2
            if ranges[middle].upperBound < sequence { low = middle + 1 } else { high = middle }
        }
        return low
    }

    // MARK: - Commands

    /// The index of the first command whose number is at or above `sequence`.
    private func lowerBound(_ sequence: UInt64) -> Int {
        guard let last = commands.last, last.sequence >= sequence else { return commands.count }
        var (low, high) = (head, commands.count)
        while low < high {
            let middle = (low + high) / 2
            if commands[middle].sequence < sequence { low = middle + 1 } else { high = middle }
        }
        return low
    }

    private func find(_ sequence: UInt64) -> Int? {
        let index = lowerBound(sequence)
        return index < commands.count && index >= head && commands[index].sequence == sequence ? index : nil
    }

    func outcome(_ sequence: UInt64) -> Outcome? { find(sequence).map { commands[$0].outcome } }

    /// - Precondition: the session does not have this command yet. Otherwise nothing happens.
    mutating func add(_ sequence: UInt64, _ outcome: Outcome) {
        let index = lowerBound(sequence)
        if index == commands.count || commands[index].sequence != sequence { keptReplyBytes += outcome.retainedBytes }
        if index == commands.count {
            if head > 0, commands.count == commands.capacity { closeUp() }
            commands.append(Command(sequence: sequence, outcome: outcome))
        } else if commands[index].sequence != sequence {
            commands.insert(Command(sequence: sequence, outcome: outcome), at: index)
        }
    }

    /// - Precondition: the session has none of these commands.
    mutating func addAll(_ added: [Command]) {
        guard !added.isEmpty else { return }
        for command in added { keptReplyBytes += command.outcome.retainedBytes }
        commands.replaceSubrange(..<head, with: added)
        head = 0
        commands.sort { $0.sequence < $1.sequence }
    }

    /// Changes the outcome of a command. Does nothing if the session does not have it.
    mutating func change(_ sequence: UInt64, to outcome: Outcome) {
        guard let index = find(sequence) else { return }
        keptReplyBytes += outcome.retainedBytes - commands[index].outcome.retainedBytes
        commands[index].outcome = outcome
    }

    /// Forgets a command as if it had never arrived.
    mutating func forget(_ sequence: UInt64) {
        guard let index = find(sequence) else { return }
        guard index > head else { return dropFirst() }
        keptReplyBytes -= commands.remove(at: index).outcome.retainedBytes
    }

    private mutating func closeUp() {
        commands.removeFirst(head)
        head = 0
    }

    private mutating func dropFirst() {
        keptReplyBytes -= commands[head].outcome.retainedBytes
        if head == 0, commands.count == 1 {
            // The usual case: the client acknowledges each command before it sends the next.
            commands.removeLast()
            return
        }
        commands[head].outcome = .done
        head += 1
        if head == commands.count {
            commands.removeAll(keepingCapacity: commands.capacity <= 256)
            head = 0
        } else if head >= 1_024, head * 2 >= commands.count {
            closeUp()
        }
    }

    // MARK: - Acknowledgements

    /// Raises the floor and calls `gone` with the commands that this acknowledges, in order.
    mutating func acknowledge(below newFloor: UInt64, _ gone: (Command) -> Void) {
        guard newFloor > floor else { return }
        while head < commands.count, commands[head].sequence < newFloor {
            gone(commands[head])
            dropFirst()
        }
        raiseFloor(to: newFloor)
    }

    private mutating func raiseFloor(to newFloor: UInt64) {
        floor = newFloor
        var dropped = 0
        while dropped < ranges.count, ranges[dropped].lowerBound <= floor {
            let next = ranges[dropped].upperBound.addingReportingOverflow(1)
            // No floor can be above the highest possible number, so this number stays in a range.
            if next.overflow { break }
            floor = max(floor, next.partialValue)
            dropped += 1
        }
        if dropped > 0 { ranges.removeFirst(dropped) }
    }

    /// - Returns: the command that this acknowledges, if the session has it.
    mutating func acknowledge(single sequence: UInt64) -> Command? {
        guard !isAcknowledged(sequence) else { return nil }
        guard let index = find(sequence) else {
            // This command never arrived. Without this check, a client could add any number of ranges.
            if ranges.count <= Limits.sessionWindow { acknowledgeNumber(sequence) }
            return nil
        }
        let command = commands[index]
        if index == head {
            dropFirst()
        } else {
            keptReplyBytes -= command.outcome.retainedBytes
            commands.remove(at: index)
        }
        acknowledgeNumber(sequence)
        return command
    }

    /// - Precondition: the number is neither acknowledged nor that of a command in the session.
    mutating func acknowledgeNumber(_ sequence: UInt64) {
        if sequence == floor, sequence < .max { return raiseFloor(to: sequence + 1) }
        let index = rangeIndex(sequence)
        // Neither sum can overflow: the left range ends below the sequence, and the right one begins above it.
        let joinsLeft = index > 0 && ranges[index - 1].upperBound + 1 == sequence
        let joinsRight = index < ranges.count && ranges[index].lowerBound == sequence + 1
        switch (joinsLeft, joinsRight) {
        case (true, true):
            ranges[index - 1] = ranges[index - 1].lowerBound...ranges[index].upperBound
            ranges.remove(at: index)
        case (true, false): ranges[index - 1] = ranges[index - 1].lowerBound...sequence
        case (false, true): ranges[index] = sequence...ranges[index].upperBound
        case (false, false): ranges.insert(sequence...sequence, at: index)
        }
    }

    /// Restores the acknowledgements from a snapshot, or from before a refused command.
    mutating func restore(floor: UInt64, ranges: ContiguousArray<ClosedRange<UInt64>>) {
        self.floor = floor
        self.ranges = ranges
    }
}
