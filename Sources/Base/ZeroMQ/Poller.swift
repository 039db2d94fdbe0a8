import CZeroMQ
import Glibc

/// The operations that a socket is ready for.
public struct Readiness: OptionSet, Sendable {
    public let rawValue: Int16
    public init(rawValue: Int16) { self.rawValue = rawValue }
    public static let readable = Readiness(rawValue: 1)
    public static let writable = Readiness(rawValue: 2)
}

/// Waits until any of several sockets and file descriptors can be read. It reuses its arrays.
///
/// It sleeps on the sockets' own descriptors (`ZMQ_FD`), with one system call. `zmq_poll` asks every socket before and after it sleeps, with two
/// system calls each. That took a fifth of the processor time that a server needed for a single write.
///
/// It belongs to the thread of its sockets.
public final class Poller {
    /// A socket or descriptor in the poller. It is valid until it is removed.
    public struct Item: Hashable, Sendable {
        fileprivate let index: Int
    }

    private struct Entry {
        /// The socket, which must live as long as the poller uses its descriptor. Nil for a file descriptor, and after the removal.
        var socket: Socket?
        var isReadable = false
    }

    private var entries: [Entry] = []
    /// The descriptors, with the same indices as `entries`. The descriptor of a socket is readable if the socket has news of any kind.
    private var descriptors: [pollfd] = []
    private var free: [Int] = []

    public init() {}

    /// The number of items.
    var count: Int { entries.count - free.count }

    public func add(_ socket: Socket) -> Item { insert(Entry(socket: socket), socket.eventDescriptor) }

    /// Adds a descriptor, which must stay open until it is removed.
    public func add(fileDescriptor: Int32) -> Item { insert(Entry(), fileDescriptor) }

    private func insert(_ entry: Entry, _ fileDescriptor: Int32) -> Item {
        let descriptor = pollfd(fd: fileDescriptor, events: Int16(POLLIN), revents: 0)
        if let index = free.popLast() {
            entries[index] = entry
            descriptors[index] = descriptor
            return Item(index: index)
        }
        entries.append(entry)
        descriptors.append(descriptor)
        return Item(index: entries.count - 1)
    }

    /// Removes an item. This must happen before its socket is closed.
    public func remove(_ item: Item) {
        entries[item.index] = Entry()
        // poll(2) ignores negative descriptors.
        descriptors[item.index] = pollfd(fd: -1, events: 0, revents: 0)
        free.append(item.index)
    }

    /// Waits until something is readable.
    /// - Parameter milliseconds: 0 only checks, -1 waits forever.
    /// - Returns: the number of readable items; 0 if the time is over or a signal came.
    @discardableResult
    public func wait(milliseconds: Int) throws(ZeroMQError) -> Int {
        var ready = 0
        // A descriptor does not report messages that its socket already has.
        for index in entries.indices {
            entries[index].isReadable = false
            if let socket = entries[index].socket, !socket.isDrained { ready += try look(index, socket) }
        }
        var left = ready > 0 ? 0 : milliseconds
        let began = left > 0 ? monotonicMilliseconds() : 0
        while true {
            let count = poll(&descriptors, nfds_t(descriptors.count), Int32(clamping: left))
            if count < 0 {
                guard errno == EINTR else { throw ZeroMQError("poll", code: errno) }
                return ready
            }
            guard count > 0 else { return ready }
            for index in descriptors.indices where descriptors[index].revents != 0 {
                if let socket = entries[index].socket {
                    ready += try look(index, socket)
                } else {
                    entries[index].isReadable = Int32(descriptors[index].revents) & POLLIN != 0
                    // The descriptor is readable, or has failed.
                    ready += 1
                }
            }
            // Continue to wait if no item is readable. The news may have been about a connection, for example.
            guard ready == 0, left != 0 else { return ready }
            if left > 0 { left = max(0, milliseconds - (monotonicMilliseconds() - began)) }
        }
    }

    /// - Returns: 1 if the socket has become readable in this wait, and 0 otherwise.
    private func look(_ index: Int, _ socket: Socket) throws(ZeroMQError) -> Int {
        let wasReadable = entries[index].isReadable
        entries[index].isReadable = try socket.readiness.contains(.readable)
        return !wasReadable && entries[index].isReadable ? 1 : 0
    }

    /// Whether the item was readable at the end of the last wait.
    public func isReadable(_ item: Item) -> Bool { entries[item.index].isReadable }
}

private func monotonicMilliseconds() -> Int {
    var time = timespec()
    clock_gettime(CLOCK_MONOTONIC, &time)
    return time.tv_sec * 1_000 + time.tv_nsec / 1_000_000
}

@available(*, unavailable)
extension Poller: Sendable {}
