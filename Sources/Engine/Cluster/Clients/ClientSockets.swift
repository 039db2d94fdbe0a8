import Raft
import ZeroMQ

/// The TCP connections at the port of native clients, including those of silent clients. libzmq accepts every client, and keeps those that have
/// shaken hands. So silent clients would use up the files that this process may have open.
struct ClientSockets {
    /// How long a client may take to say hello. It does so at once, or is told to after its next ping.
    static let greetsWithinMilliseconds = ClientListener.silenceMilliseconds

    /// One connection. Its descriptor may later belong to another one, which has another number.
    struct Socket: Equatable {
        fileprivate let descriptor: Int32
        fileprivate let number: UInt64
    }

    private struct Entry {
        var number: UInt64
        /// When the client became silent; nil while the client is known.
        var silentSince: MonotonicTime?
    }

    private let limit: Int
    private var entries: [Int32: Entry] = [:]
    private var last: UInt64 = 0

    init(limit: Int) { self.limit = limit }

    var count: Int { entries.count }

    mutating func accepted(_ descriptor: Int32, at now: MonotonicTime) {
        last += 1
        entries[descriptor] = Entry(number: last, silentSince: now)
    }

    mutating func ended(_ descriptor: Int32) { entries[descriptor] = nil }

    /// Notes that the connection's client has said hello.
    mutating func greets(_ descriptor: Int32) -> Socket? {
        entries[descriptor]?.silentSince = nil
        return entries[descriptor].map { Socket(descriptor: descriptor, number: $0.number) }
    }

    /// Notes that the connection's client was forgotten. The client may be told so, and say hello again.
    mutating func forgets(_ socket: Socket, at now: MonotonicTime) {
        guard entries[socket.descriptor]?.number == socket.number else { return }
        entries[socket.descriptor]?.silentSince = now
    }

    /// Removes and returns connections that must end: those of long silent clients, and if there are too many, the oldest silent ones.
    mutating func takeDue(at now: MonotonicTime) -> [Int32] {
        let excess = count - limit
        let silent = entries.compactMap { descriptor, entry in
            entry.silentSince.map { (descriptor, number: entry.number, since: $0) }
        }.sorted { $0.number < $1.number }
        let due = silent.enumerated().filter { index, one in
            index < excess || now.since(one.since) > Self.greetsWithinMilliseconds * 1_000_000
        }.map(\.element.0)
        for descriptor in due { entries[descriptor] = nil }
        return due
    }
}
