import ByteCoding

/// A take or a transaction that waits for a tuple.
public struct WaitingCommand: Equatable, Sendable {
    /// The user's name; empty for an anonymous caller.
    public var caller: String
    /// The template that it waits for. A transaction is listed once for each alternative that waits.
    public var template: Template
    /// Milliseconds until its time-out; nil if it has none.
    public var timeLeft: UInt64?

    public init(caller: String, template: Template, timeLeft: UInt64?) {
        self.caller = caller
        self.template = template
        self.timeLeft = timeLeft
    }
}

extension StateMachine {
    /// Takes and transactions that wait for tuples of a space, the longest waiting first. Only the server that was asked knows a waiting read.
    public func waiting(in space: String, limit: Int) -> [WaitingCommand] {
        var found: [WaitingCommand] = []
        let name = Array(space.utf8)
        name.withUnsafeBytes { name in
            waiters.records.forEach { record in
                guard found.count < limit else { return false }
                let waiter = WaiterView(record.bytes)
                var reader = ByteReader(waiter.template)
                guard waiter.space.isSame(as: name), let template = try? Template(from: &reader) else {
                    return true
                }
                found.append(
                    WaitingCommand(
                        caller: String(decoding: waiter.caller, as: UTF8.self), template: template,
                        timeLeft: waiter.deadline == WaiterView.forever
                            ? nil : waiter.deadline - min(leaseTime, waiter.deadline)))
                return true
            }
        }
        return found
    }
}
