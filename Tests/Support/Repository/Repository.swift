import Foundation

/// The checkout in which the tests were built.
public enum Repository {
    /// - Parameter path: a path from the root of the checkout.
    public static func url(_ path: String) -> URL {
        URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../../\(path)").standardizedFileURL
    }

    public static func text(_ path: String) throws -> String { try String(contentsOf: url(path), encoding: .utf8) }
}
