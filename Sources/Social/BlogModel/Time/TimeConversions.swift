import TupleJSON
import TupleSpace
import WebBasics

// The layers below the microblog count plain milliseconds. These are the typed ways to them.

extension Value {
    /// Nil unless this is an integer of at least zero.
    package var time: WallTime? {
        guard case .int(let number) = self, number >= 0 else { return nil }
        return WallTime(milliseconds: UInt64(number))
    }

    package static func time(_ time: WallTime) -> Value { .int(Int64(clamping: time.milliseconds)) }
}

extension Timeout {
    package static func lasting(_ span: TimeSpan) -> Timeout { .milliseconds(span.milliseconds) }
}

extension TimeSpan {
    /// The longest lease that the tuplespace grants, other than for ever.
    package static var longestLease: TimeSpan { .milliseconds(Limits.leaseMilliseconds) }
}

extension WallTime {
    /// Reads a date and time in any form that `WrittenTime` knows.
    package init?(written text: String) {
        guard let milliseconds = WrittenTime.milliseconds(text) else { return nil }
        self.init(milliseconds: milliseconds)
    }
}

extension Timestamp {
    package static func iso8601(_ time: WallTime) -> String { iso8601(milliseconds: time.milliseconds) }
    package static func precise(_ time: WallTime) -> String { precise(milliseconds: time.milliseconds) }
    package static func readable(_ time: WallTime) -> String { readable(milliseconds: time.milliseconds) }
    package static func http(_ time: WallTime) -> String { http(seconds: time.seconds) }
}
