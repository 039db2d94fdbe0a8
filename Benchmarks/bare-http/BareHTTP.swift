import Foundation
import StarlingSockets
import Synchronization

/// The yardstick for the microblog over HTTP. It uses the server's sockets and threads, decodes the same JSON or sends the same bytes, and does
/// nothing else.
///
///     bare-http PORT [FILE]     the file is the home timeline
@main
enum BareHTTP {
    private static let defaultPort: UInt16 = 7580
    private static let accepted = Atomic(0)

    static func main() async throws {
        let arguments = CommandLine.arguments.dropFirst()
        let port = arguments.first.flatMap { UInt16($0) } ?? defaultPort
        let home = try arguments.dropFirst().first.map { Array(try Data(contentsOf: URL(fileURLWithPath: $0))) }
        let handler = Handler(home: home)
        let loops = try (0..<ProcessInfo.processInfo.activeProcessorCount).map { try EventLoop(name: "http-\($0)") }
        let socket = try ListeningSocket(at: SocketAddress.resolve("127.0.0.1", port: port)[0])
        _ = TCPListener(socket, on: loops[0]) { result in
            guard let socket = try? result.get() else { return }
            let loop = loops[accepted.add(1, ordering: .relaxed).oldValue % loops.count]
            Connection(on: loop, handler).post { $0.start(socket) }
        }
        while true { try await Task.sleep(for: .seconds(3_600)) }
    }
}
