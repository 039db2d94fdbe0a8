import Glibc
import StarlingThreads

/// Reads the commands that a person or a program gives during the demo.
enum DemoConsole {
    /// Whether commands may come from a pipe, a file or a person.
    static var isOpen: Bool { isatty(STDIN_FILENO) == 0 || Terminal.isInForeground }

    /// The stream ends with the input. A person ends it with Ctrl-D.
    static func lines() -> AsyncStream<String> {
        let (stream, continuation) = AsyncStream<String>.makeStream()
        do throws(ThreadError) {
            try spawnThread(named: "console") {
                while let line = readLine() { continuation.yield(line) }
                continuation.finish()
            }
        } catch {
            continuation.finish()
        }
        return stream
    }
}
