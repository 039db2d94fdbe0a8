import Foundation
import Testing

@testable import starling

@Suite("Processes that a command starts")
struct ChildProcessTests {
    @Test("count as ended on exit, even if their own child still holds their input", .timeLimit(.minutes(1)))
    func heirs() async throws {
        let directory = try TemporaryDirectory()
        let log = "\(directory.path)/log"
        // `sleep` gets the input of the shell as another file.
        let child = try ChildProcess(
            "/bin/sh", ["-c", "exec 3<&0; sleep 600 & echo $!; exit 3"], environment: ["PATH": "/usr/bin:/bin"],
            log: log)
        #expect(await child.exit() == .code(3))
        #expect(!child.isRunning)
        let said = try String(contentsOfFile: log, encoding: .utf8)
        kill(try #require(pid_t(said.trimmingCharacters(in: .newlines))), SIGKILL)
    }
}
