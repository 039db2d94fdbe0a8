import Foundation
import StarlingSockets

/// A thread that serves connections. All listeners of a process share these threads.
struct ServerLoop: Sendable {
    let events: EventLoop
    /// Runs handlers on this thread, for listeners that ask for it.
    let tasks: LoopTasks

    /// One for each core.
    static let all = Result { () throws(SocketError) -> [ServerLoop] in
        try (0..<ProcessInfo.processInfo.activeProcessorCount).map { number throws(SocketError) in
            let events = try EventLoop(name: "http-\(number)")
            return ServerLoop(events: events, tasks: LoopTasks(events))
        }
    }
}
