import Foundation

/// A temporary folder in which the program `openssl` makes and checks keys and certificates for a test.
public final class OpenSSLFolder: Sendable {
    public struct Failure: Error {
        var arguments: String
        var output: String
    }

    public let path = FileManager.default.temporaryDirectory.appending(path: "starling-\(UUID())").path

    public init() throws { try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true) }

    deinit { try? FileManager.default.removeItem(atPath: path) }

    /// - Parameter arguments: separated by spaces.
    /// - Returns: all that the program has printed.
    @discardableResult
    public func run(_ arguments: String) throws -> String {
        let (process, pipe) = (Process(), Pipe())
        process.executableURL = URL(filePath: "/usr/bin/env")
        process.arguments = ["-C", path, "openssl"] + arguments.split(separator: " ").map(String.init)
        (process.standardInput, process.standardOutput, process.standardError) = (FileHandle.nullDevice, pipe, pipe)
        try process.run()
        let output = String(decoding: pipe.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        process.waitUntilExit()
        guard process.terminationStatus == 0 else { throw Failure(arguments: arguments, output: output) }
        return output
    }

    public func read(_ name: String) throws -> [UInt8] { Array(try Data(contentsOf: URL(filePath: "\(path)/\(name)"))) }

    public func write(_ bytes: some Sequence<UInt8>, to name: String) throws {
        try Data(bytes).write(to: URL(filePath: "\(path)/\(name)"))
    }
}
