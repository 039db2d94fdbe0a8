import Foundation
import Synchronization

/// Ports that nobody listens at, below those that the kernel gives to outgoing connections.
enum Ports {
    private static let blocks = 160
    /// The number of recent blocks that stay reserved. No test uses as many.
    private static let reservedBlocks = 20
    private static let given = Mutex((block: Int.random(in: 0..<blocks), reservations: [Listener]()))

    /// A base such that base, base + 20 and base + 40, and `count - 1` above each, are free; each time another.
    ///
    /// A listener at base + 99 keeps other test processes from taking these ports before their server has started.
    static func base(for count: Int = 1) -> Int {
        given.withLock { given in
            while true {
                given.block = (given.block + 1) % blocks
                let base = 16_000 + given.block * 100
                // The stored clusters of Tests/Compatibility need these ports.
                if (20_000..<26_000).contains(base) { continue }
                let ports = [0, 20, 40].flatMap { offset in (0..<count).map { base + offset + $0 } }
                guard let reservation = try? Listener(port: base + 99),
                    ports.allSatisfy({ (try? Listener(port: $0)) != nil })
                else { continue }
                given.reservations = given.reservations.suffix(reservedBlocks - 1) + [reservation]
                return base
            }
        }
    }

    struct InUse: Error {}

    /// Listens as long as it lives.
    final class Listener: Sendable {
        private let descriptor: Int32

        init(port: Int) throws {
            let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
            var one: Int32 = 1
            setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &one, socklen_t(MemoryLayout<Int32>.size))
            let bound = Ports.withLoopback(port) { bind(descriptor, $0, $1) }
            guard bound == 0, listen(descriptor, 8) == 0 else {
                close(descriptor)
                throw InUse()
            }
            self.descriptor = descriptor
        }

        deinit { close(descriptor) }
    }

    /// Connections on which nothing is ever said.
    final class IdleConnections {
        private let descriptors: [Int32]

        init(_ count: Int, port: Int) {
            let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue) | Int32(SOCK_NONBLOCK.rawValue)
            descriptors = (0..<count).map { _ in
                let descriptor = socket(AF_INET, kind, 0)
                _ = Ports.withLoopback(port) { connect(descriptor, $0, $1) }
                return descriptor
            }
        }

        deinit { for descriptor in descriptors { close(descriptor) } }
    }

    private static func withLoopback<Result>(_ port: Int, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Result)
        -> Result
    {
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = UInt16(port).bigEndian
        address.sin_addr.s_addr = inet_addr("127.0.0.1")
        return withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, socklen_t(MemoryLayout<sockaddr_in>.size)) }
        }
    }

    /// A connection to a local port. It closes when it is released.
    final class Line {
        private let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)

        init?(port: Int) {
            var limit = timeval(tv_sec: 30, tv_usec: 0)
            setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, socklen_t(MemoryLayout<timeval>.size))
            guard Ports.withLoopback(port, { connect(descriptor, $0, $1) }) == 0 else { return nil }
        }

        deinit { close(descriptor) }

        /// - Returns: false if the connection is broken.
        func write(_ text: String) -> Bool {
            send(descriptor, text, text.utf8.count, Int32(MSG_NOSIGNAL)) == text.utf8.count
        }

        /// Reads until the connection ends, or the text has this ending.
        func read(until ending: String? = nil) -> String {
            var answer: [UInt8] = []
            var buffer = [UInt8](repeating: 0, count: 65_536)
            while case let count = recv(descriptor, &buffer, buffer.count, 0), count > 0 {
                answer += buffer[..<count]
                if let ending, answer.suffix(ending.utf8.count).elementsEqual(ending.utf8) { break }
            }
            return String(decoding: answer, as: UTF8.self)
        }
    }

    /// The response of a local HTTP server to a GET, with its head; empty if there is none.
    static func ask(_ path: String, port: Int, headers: [String] = []) -> String {
        let request =
            "GET \(path) HTTP/1.1\r\nHost: 127.0.0.1:\(port)\r\nConnection: close\r\n\(headers.map { $0 + "\r\n" }.joined())\r\n"
        guard let line = Line(port: port), line.write(request) else { return "" }
        return line.read()
    }
}
