import Foundation

/// The checkout in which the tests were built.
public enum Repository {
    /// - Parameter path: a path from the root of the checkout.
    public static func url(_ path: String) -> URL {
        // Standardizing resolves symbolic links, so `path` comes afterwards. Python finds its environment by the link's path.
        URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../..").standardizedFileURL
            .appending(path: path)
    }

    public static func text(_ path: String) throws -> String { try String(contentsOf: url(path), encoding: .utf8) }
}
