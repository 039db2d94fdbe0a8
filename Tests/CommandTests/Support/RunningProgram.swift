import Foundation
import Testing
import Waiting

/// A program that runs beside the test, with all that it says in a file. It is killed with its last owner.
final class RunningProgram {
    struct NotSaid: Error, CustomStringConvertible {
        var description: String
    }

    private let process = Process()
    private let log: String

    /// - Parameters:
    ///   - path: of the program; nil: `starling`.
    ///   - input: a pipe, for who has something to say to it.
    ///   - name: of the file in the directory, without `.log`; what is there already stays.
    init(
        at path: String? = nil, _ arguments: [String], in directory: TemporaryDirectory,
        environment: [String: String] = [:], input: Pipe? = nil, log name: String = UUID().uuidString
    ) throws {
        log = "\(directory.path)/\(name).log"
        process.executableURL = URL(fileURLWithPath: try path ?? Program.executable().path)
        process.arguments = arguments
        process.environment = Program.environment(environment, home: directory.path)
        process.currentDirectoryURL = URL(fileURLWithPath: directory.path)
        if !FileManager.default.fileExists(atPath: log) {
            _ = FileManager.default.createFile(atPath: log, contents: nil)
        }
        let output = try open(FileHandle(forWritingAtPath: log))
        try output.seekToEnd()
        process.standardOutput = output
        process.standardError = output
        process.standardInput = input ?? FileHandle.nullDevice
        try process.start()
        try output.close()
    }

    deinit { kill() }

    var said: String { (try? String(contentsOfFile: log, encoding: .utf8)) ?? "" }
    var pid: Int32 { process.processIdentifier }
    var isRunning: Bool { process.isRunning }

    /// Waits until it has said something so many times.
    func waitUntil(says text: String, times: Int = 1, within seconds: Double = 90) async throws {
        do {
            try await eventually(text, within: .seconds(seconds)) { said.components(separatedBy: text).count > times }
        } catch is NeverCameTrue {
            throw NotSaid(description: "it has not said \"\(text)\" \(times) times, but:\n\(said)")
        }
    }

    /// Waits for it to end by itself.
    /// - Returns: its exit code.
    func end(within seconds: Double = 90) async throws -> Int32 {
        try await Program.waitForEnd(process, within: seconds, process.arguments ?? [])
        process.waitUntilExit()
        return process.terminationStatus
    }

    func send(_ signal: Int32) { if process.isRunning { Glibc.kill(pid, signal) } }

    func kill() {
        guard process.isRunning else { return }
        send(SIGKILL)
        process.waitUntilExit()
    }
}
