import Synchronization
import StarlingThreads

#if canImport(Glibc)
import Glibc
#endif

/// The family of a host's addresses. libzmq looks a name up in one family only, and must know it before.
public enum AddressFamily: Sendable {
    case version4, version6

    /// The families in the order of preference: IPv4 first, unless this machine reaches others only by IPv6.
    static let inOrder: [AddressFamily] = {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0 else { return [.version4, .version6] }
        defer { freeifaddrs(list) }
        var families: Set<Int32> = []
        var next = list
        while let entry = next?.pointee {
            let isOutward = entry.ifa_flags & UInt32(IFF_LOOPBACK) == 0
            if isOutward, let address = entry.ifa_addr { families.insert(Int32(address.pointee.sa_family)) }
            next = entry.ifa_next
        }
        let isVersion6Alone = families.contains(AF_INET6) && !families.contains(AF_INET)
        return isVersion6Alone ? [.version6, .version4] : [.version4, .version6]
    }()

    /// Whether the system supports IPv6.
    static let hasVersion6: Bool = {
        let descriptor = socket(AF_INET6, Int32(SOCK_STREAM.rawValue), 0)
        guard descriptor >= 0 else { return false }
        close(descriptor)
        return true
    }()

    private struct Lookup {
        var begun: ContinuousClock.Instant
        var found: AddressFamily?
    }
    private static let lookups = Mutex<[String: Lookup]>([:])

    /// The family in which a name has addresses, as far as is known. A lookup may take long, so it runs on its own thread, and the first answer is a
    /// guess. A call some seconds later repeats the lookup, because the addresses of a name can change.
    static func ofName(_ host: String) -> AddressFamily {
        let now = ContinuousClock.now
        let (found, isDue) = lookups.withLock { lookups in
            let last = lookups[host]
            let isDue = last.map { now - $0.begun > .seconds(5) } ?? true
            if isDue { lookups[host] = Lookup(begun: now, found: last?.found) }
            return (last?.found, isDue)
        }
        if isDue {
            try? spawnThread(named: "name-lookup") {
                let endpoint = Endpoint(host: host, port: 0)
                guard let found = inOrder.first(where: { endpoint.address(in: $0) != nil }) else { return }
                lookups.withLock { $0[host]?.found = found }
            }
        }
        return found ?? inOrder[0]
    }
}
