import StarlingCollections
import Synchronization
import ZeroMQ

/// Frames that have arrived over HTTP, on their way to the replica's thread.
final class HTTPPeerInbox: Sendable {
    /// A connection that another server made.
    final class Connection: Sendable {
        let proof: Proof
        /// Tells the receiver that it may continue to read.
        fileprivate let readOn: @Sendable () -> Void
        /// The number of its frames that wait here.
        fileprivate let waiting = Atomic<Int>(0)

        init(_ proof: Proof, readOn: @escaping @Sendable () -> Void) {
            self.proof = proof
            self.readOn = readOn
        }
    }

    /// A `PeerProof` that can go from thread to thread. `PeerProof` itself cannot, because it may refer to a ZeroMQ frame.
    enum Proof: Sendable {
        case notNeeded
        /// The Z85 text of the key that the connection's certificate names.
        case key([UInt8])
    }

    private struct Arrived: Sendable {
        var connection: Connection
        /// Nil if the data was not one whole frame.
        var frame: ArraySlice<UInt8>?
    }

    let waker: Waker
    private let limitPerConnection: Int
    private let arrived = Mutex<Deque<Arrived>>([])

    init(limitPerConnection: Int) throws(ZeroMQError) {
        self.limitPerConnection = limitPerConnection
        waker = try Waker()
    }

    /// Whether to stop reading from a connection for now.
    func isFull(for connection: Connection) -> Bool {
        connection.waiting.load(ordering: .relaxed) >= limitPerConnection
    }

    func post(_ frame: ArraySlice<UInt8>?, from connection: Connection) {
        connection.waiting.add(1, ordering: .relaxed)
        let wasEmpty = arrived.withLock { arrived in
            defer { arrived.append(Arrived(connection: connection, frame: frame)) }
            return arrived.isEmpty
        }
        if wasEmpty { waker.wake() }
    }

    /// Hands over at most `limit` frames. If more are left, it wakes the thread again, because otherwise only the first of many frames does.
    /// - Returns: the number of frames.
    func take(limit: Int, into sink: (ArrivedFrame) -> Void) -> Int {
        guard limit > 0 else { return 0 }
        waker.drain()
        let taken = arrived.withLock { arrived in
            guard arrived.count > limit else {
                defer { arrived = [] }
                return arrived
            }
            let taken = Deque(arrived.prefix(limit))
            arrived.removeFirst(limit)
            waker.wake()
            return taken
        }
        for one in taken {
            if let frame = one.frame {
                let proof: PeerProof =
                    switch one.connection.proof {
                    case .notNeeded: .notNeeded
                    case .key(let key): .key(key)
                    }
                frame.withUnsafeBytes { sink(.frame($0, proof)) }
            } else {
                sink(.malformed)
            }
            let before = one.connection.waiting.subtract(1, ordering: .relaxed).oldValue
            if before == (limitPerConnection + 1) / 2 { one.connection.readOn() }
        }
        return taken.count
    }
}
