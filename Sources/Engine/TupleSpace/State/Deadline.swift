/// The lease time at which something ends, and its id. Deadlines are ordered by time, then by id.
struct Deadline: Comparable, BitwiseCopyable, Sendable {
    var time: UInt64
    var id: UInt64

    static func < (a: Self, b: Self) -> Bool { (a.time, a.id) < (b.time, b.id) }
}
