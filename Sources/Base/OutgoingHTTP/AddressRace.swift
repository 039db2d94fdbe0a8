import StarlingSockets
import Synchronization
import WebBasics

/// Finds an address of a host at which a machine answers. A site's name often lists all its machines, also one that has just died.
///
/// libcurl races IPv6 against IPv4, but tries the addresses of one family in turn. A dead machine does not even refuse, so it would use up the time.
enum AddressRace {
    /// How long an address may take before the next one is tried, too (RFC 8305, section 5).
    private static let headStart = Duration.milliseconds(250)
    private static let startedLoop = Mutex<EventLoop?>(nil)

    /// Nil while the process lacks the descriptors or the thread for a loop. The next race tries again.
    private static var loop: EventLoop? {
        startedLoop.withLock { loop in
            if loop == nil { loop = try? EventLoop(name: "address-race") }
            return loop
        }
    }

    /// The same addresses, beginning with the first that accepts a connection. The order stays if none does, or if libcurl needs no help.
    static func ordered(_ addresses: [IPAddress], port: Int, within time: Duration) async -> [IPAddress] {
        let version4 = addresses.count(where: \.isVersion4)
        guard max(version4, addresses.count - version4) > 1, let loop else { return addresses }
        let winner = await withTaskGroup(of: IPAddress?.self) { group in
            for (place, address) in addresses.enumerated() where headStart * place < time {
                group.addTask {
                    // The pause gives the earlier addresses their head start. A winner cancels it.
                    guard let target = SocketAddress(ip: "\(address)", port: UInt16(clamping: port)),
                        (try? await Task.sleep(for: headStart * place)) != nil
                    else { return nil }
                    return await Attempt(on: loop).connects(to: target, within: time - headStart * place)
                        ? address : nil
                }
            }
            defer { group.cancelAll() }
            for await case let address? in group { return Optional(address) }
            return nil
        }
        return winner.map { winner in [winner] + addresses.filter { $0 != winner } } ?? addresses
    }

    /// One connection, which is closed as soon as it is made.
    private actor Attempt: StreamOwner {
        nonisolated let loop: EventLoop
        private var stream: TCPStream?
        private let (results, result) = AsyncStream<Bool>.makeStream()

        init(on loop: EventLoop) { self.loop = loop }

        /// Returns false at once if the task is cancelled.
        func connects(to address: SocketAddress, within time: Duration) async -> Bool {
            stream = TCPStream(to: address, owner: self)
            stream?.setTimer(time)
            defer { stream.take()?.close() }
            for await isConnected in results { return isConnected }
            return false
        }

        func handle(_ event: TCPStream.Event) {
            if case .connected = event { result.yield(true) } else { result.yield(false) }
        }
    }
}
