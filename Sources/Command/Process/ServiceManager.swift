import Foundation
import Glibc

/// The process that started this program and wants to know its state: systemd with `Type=notify` and `WatchdogSec` (sd_notify(3)), or `starling up`.
struct ServiceManager: Sendable {
    /// The path of the manager's socket, or nil if standard input is the socket.
    private let socketPath: String?
    /// The longest time between two signs of life. After a longer silence, the manager ends this program. Nil if it does not want any.
    let watchdog: Duration?

    /// The process that started this one as a `ChildProcess`.
    static let parent = ServiceManager(socketPath: nil, watchdog: .seconds(6))

    private init(socketPath: String?, watchdog: Duration?) {
        self.socketPath = socketPath
        self.watchdog = watchdog
    }

    /// Whether a message to `parent` says that a server serves and is well. Other messages show that a starting server makes progress.
    static func saysWell(_ message: String) -> Bool { message.hasPrefix("READY=1") || message.hasPrefix("WATCHDOG=1") }

    /// - Returns: nil if no manager wants to know the state.
    init?(_ environment: [String: String], pid: Int32 = getpid()) {
        guard let path = environment["NOTIFY_SOCKET"], path.hasPrefix("/") || path.hasPrefix("@"),
            path.utf8.count < MemoryLayout.size(ofValue: sockaddr_un().sun_path)
        else { return nil }
        socketPath = path
        // If `WATCHDOG_PID` names another process of the service, the watchdog is not for this one.
        let isForUs = environment["WATCHDOG_PID"].map { $0 == String(pid) } ?? true
        watchdog =
            isForUs
            ? environment["WATCHDOG_USEC"].flatMap { Int64($0) }.flatMap { $0 > 0 ? .microseconds($0) : nil } : nil
    }

    /// Sends one datagram. The program does not learn whether the manager received it.
    func tell(_ lines: String...) { tell(lines, with: nil) }

    /// Asks the manager to keep this socket open and to pass it to the next process (`InheritedSockets`). This needs systemd.
    func keep(_ descriptor: Int32, named name: String) {
        guard socketPath != nil else { return }
        tell(["FDSTORE=1", "FDNAME=\(name)"], with: descriptor)
    }

    private func tell(_ lines: [String], with descriptor: Int32?) {
        let text = Array(lines.joined(separator: "\n").utf8)
        guard let socketPath else {
            send(STDIN_FILENO, text, text.count, Int32(MSG_NOSIGNAL | MSG_DONTWAIT))
            return
        }
        let channel = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        guard channel >= 0 else { return }
        defer { close(channel) }
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        var bytes = Array(socketPath.utf8)
        // An abstract name begins with a zero byte, and `length` says where it ends.
        if bytes[0] == UInt8(ascii: "@") { bytes[0] = 0 }
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: bytes) }
        let length = socklen_t(MemoryLayout<sa_family_t>.size + bytes.count + (bytes[0] == 0 ? 0 : 1))
        withUnsafeMutablePointer(to: &address) { address in
            if let descriptor {
                DescriptorMessage.send(text, with: descriptor, to: address, length, over: channel)
            } else {
                _ = address.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                    sendto(channel, text, text.count, Int32(MSG_NOSIGNAL), $0, length)
                }
            }
        }
    }

    /// Repeats the sign of life until the task is cancelled. Uses a thread of its own, so that other work in this process cannot delay it.
    /// - Parameter isWell: may take some seconds.
    func keepTelling(byThread isWell: @escaping @Sendable () -> Bool) async {
        guard let watchdog else { return }
        let end = DispatchSemaphore(value: 0)
        let tells = Thread {
            repeat {
                if isWell() { tell("WATCHDOG=1") }
            } while end.wait(timeout: .now() + watchdog / 3 / .seconds(1))
                == .timedOut
        }
        tells.name = "health"
        tells.start()
        for await _ in AsyncStream<Void>.makeStream().stream {}
        end.signal()
    }

    /// Repeats the sign of life until the task is cancelled.
    func keepTelling(whileWell isWell: @Sendable () async -> Bool) async {
        guard let watchdog else { return }
        while !Task.isCancelled {
            if await isWell() { tell("WATCHDOG=1") }
            // sd_watchdog_enabled(3) recommends half of the time. A third tolerates a late wake-up.
            try? await Task.sleep(for: watchdog / 3)
        }
    }
}
