import ClusterStatus
import Glibc
import WebBasics

/// A name server that is asked directly. Each question blocks its thread for a few seconds at most.
struct DNSServer: Sendable {
    let address: IPAddress
    var port = NameReport.nameServerPort
    /// Whether this is a resolver, which asks other servers.
    var isRecursive = false

    private static let timeout = timeval(tv_sec: 1, tv_usec: 0)

    /// The resolvers of this machine.
    static var resolvers: [DNSServer] {
        SystemFile.text("/etc/resolv.conf").split(whereSeparator: \.isNewline).compactMap { line in
            let words = line.split(whereSeparator: \.isWhitespace).map(String.init)
            guard words.count > 1, words[0] == "nameserver" else { return nil }
            return IPAddress(words[1]).map { DNSServer(address: $0, isRecursive: true) }
        }
    }

    /// - Returns: nil if the server does not answer at two attempts, or does not know the answer.
    func ask(_ type: DNSMessage.RecordType, of name: String, overTCP: Bool = false) -> DNSMessage? {
        let id = UInt16.random(in: 0 ... .max)
        guard let query = DNSMessage.query(type, of: name, id: id, isRecursive: isRecursive) else { return nil }
        for _ in 0..<2 {
            guard let response = exchange(query, overTCP: overTCP).flatMap(DNSMessage.init), response.id == id else {
                continue
            }
            guard !response.isTruncated else { return overTCP ? nil : ask(type, of: name, overTCP: true) }
            return response.isAnswer ? response : nil
        }
        return nil
    }

    /// - Returns: nil if the server does not answer.
    func addresses(of name: String) -> [IPAddress]? {
        guard let version4 = ask(.address, of: name) else { return nil }
        return version4.addresses(of: name) + (ask(.address6, of: name)?.addresses(of: name) ?? [])
    }

    /// Tries whether this server answers for the name, and whether it does so as a machine with DNS failover.
    func probe(for name: String) -> NameReport.Probe {
        let numbers = ask(.authority, of: name)?.records(.authority, of: name).first?.numbers
        return .init(address, port: port, numbers.map { $0 == NameServers.zoneNumbers ? .site : .other } ?? .closed)
    }

    private func exchange(_ query: [UInt8], overTCP: Bool) -> [UInt8]? {
        Machine.withSocket(overTCP ? SOCK_STREAM : SOCK_DGRAM, address, port: port) { socket, place, length in
            var timeout = Self.timeout
            // The timeout for sending also limits `connect`.
            for option in [SO_SNDTIMEO, SO_RCVTIMEO] {
                setsockopt(socket, SOL_SOCKET, option, &timeout, socklen_t(MemoryLayout<timeval>.size))
            }
            func receive(_ count: Int) -> [UInt8]? {
                var bytes = [UInt8](repeating: 0, count: count)
                let received = recv(socket, &bytes, count, overTCP ? Int32(MSG_WAITALL) : 0)
                return received > 0 ? Array(bytes.prefix(received)) : nil
            }
            let message = (overTCP ? DNSMessage.bytes(UInt16(query.count)) : []) + query
            guard connect(socket, place, length) == 0, send(socket, message, message.count, Int32(MSG_NOSIGNAL)) > 0
            else { return nil }
            guard overTCP else { return receive(4_096) }
            return receive(2).flatMap { $0.count == 2 ? receive(Int($0[0]) << 8 | Int($0[1])) : nil }
        } ?? nil
    }
}
