import Foundation
import Synchronization

/// An HTTP server on loopback that responds as a test says, and records the requests.
public final class Receiver: Sendable {
    public struct Request: Sendable {
        public var method: String
        public var target: String
        public var headers: [(name: String, value: String)]
        public var body: [UInt8]

        public func header(_ name: String) -> String? {
            headers.first { $0.name.lowercased() == name.lowercased() }?.value
        }
    }

    public struct Reply: Sendable {
        public var status: Int
        public var headers: [(name: String, value: String)]
        public var body: [UInt8]
        /// The delay before the reply is sent.
        public var pause: Duration

        public init(
            _ status: Int = 201, headers: [(name: String, value: String)] = [], body: [UInt8] = [],
            after pause: Duration = .zero
        ) {
            (self.status, self.headers, self.body, self.pause) = (status, headers, body, pause)
        }
    }

    /// `number` counts the earlier requests. Each connection calls this on its own thread.
    public typealias Answer = @Sendable (_ request: Request, _ number: Int) -> Reply

    private let listener: LoopbackListener
    private let log: Log

    private final class Log: Sendable {
        let requests = Mutex<[Request]>([])
        let answer: Answer

        init(_ answer: @escaping Answer) { self.answer = answer }

        func take(_ request: Request) -> Reply {
            let number = requests.withLock { requests in
                requests.append(request)
                return requests.count - 1
            }
            return answer(request, number)
        }
    }

    public var port: Int { listener.port }
    public var connectionCount: Int { listener.connectionCount }
    public var requests: [Request] { log.requests.withLock { $0 } }

    private init(tls: (certificate: [UInt8], key: [UInt8])?, _ answer: @escaping Answer) throws {
        let log = Log(answer)
        self.log = log
        listener = try LoopbackListener(tls: tls) { Self.serve($0, log) }
    }

    /// Listens as long as it is held.
    public static func start(_ answer: @escaping Answer = { _, _ in Reply() }) async throws -> Receiver {
        try Receiver(tls: nil, answer)
    }

    /// Listens with TLS. The certificate chain and its key are PEM.
    public static func start(
        certificate: [UInt8], key: [UInt8], _ answer: @escaping Answer = { _, _ in Reply() }
    ) async throws -> Receiver {
        try Receiver(tls: (certificate, key), answer)
    }

    private static func serve(_ connection: LoopbackConnection, _ log: Log) {
        while let request = connection.readRequest() {
            let reply = log.take(request)
            if reply.pause > .zero, connection.waitForClose(within: reply.pause) { return }
            var head = "HTTP/1.1 \(reply.status) Status\r\n"
            for (name, value) in reply.headers { head += "\(name): \(value)\r\n" }
            let allowsBody = ![204, 304].contains(reply.status)
            head += allowsBody ? "Content-Length: \(reply.body.count)\r\n\r\n" : "\r\n"
            let body = allowsBody && request.method != "HEAD" ? reply.body : []
            guard connection.write(Array(head.utf8) + body), request.header("Connection") != "close" else { return }
        }
    }
}
