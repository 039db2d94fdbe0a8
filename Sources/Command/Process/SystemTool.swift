import Foundation

/// Runs a program of the system, and waits for its end.
struct SystemTool {
    let path: String

    init(_ path: String) { self.path = path }

    /// - Parameter isShown: whether the person at the terminal sees the output, and can answer.
    /// - Returns: the exit code, and the output including errors, which is empty if it was shown.
    func run(
        _ arguments: [String], isShown: Bool = false, environment: [String: String]? = nil
    ) throws(CLIError) -> (code: Int32, output: String) {
        let process = Process()
        process.executableURL = URL(fileURLWithPath: path)
        process.arguments = arguments
        if let environment { process.environment = environment }
        let pipe = Pipe()
        if !isShown {
            process.standardInput = FileHandle.nullDevice
            process.standardOutput = pipe
            process.standardError = pipe
        }
        do {
            try process.run()
        } catch {
            throw CLIError(.failed, "\(path) cannot be started: \(error.localizedDescription)")
        }
        let output = isShown ? Data() : pipe.fileHandleForReading.readDataToEndOfFile()
        process.waitUntilExit()
        return (process.terminationStatus, String(decoding: output, as: UTF8.self))
    }
}
