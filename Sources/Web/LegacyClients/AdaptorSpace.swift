import HTTPServer
import Microblog
import TupleSpace

/// The tuples on which an adaptor's calls work.
protocol AdaptorSpace: Sendable {
    func write(_ tuple: Tuple) async throws
    /// Takes the oldest match, and holds it until it is acknowledged or released. Returns nil if none came in time.
    func take(_ template: Template, timeout: Timeout) async throws -> HeldTuple?
    func read(_ template: Template, timeout: Timeout) async throws -> Tuple?
    /// Reads all matches, the oldest first.
    func readAll(_ template: Template) async throws -> [Tuple]
}

/// The posts. Every user's adaptor shows the same ones.
struct LegacyBlog: AdaptorSpace {
    /// The store with the rights of the adaptor's user.
    let store: any TupleStore

    func write(_ tuple: Tuple) async throws { _ = try await store.write(tuple, to: BlogSpaces.posts, key: nil) }

    func take(_ template: Template, timeout: Timeout) async throws -> HeldTuple? {
        try await store.take(template, from: BlogSpaces.posts, timeout: timeout, key: nil)
    }

    func read(_ template: Template, timeout: Timeout) async throws -> Tuple? {
        try await store.read(template, from: BlogSpaces.posts, timeout: timeout, consistency: .linearizable).tuple?
            .tuple
    }

    func readAll(_ template: Template) async throws -> [Tuple] {
        try await store.allTuples(template, in: BlogSpaces.posts)
    }
}

extension TupleStore {
    /// Reads all matches, the oldest first. None that existed when the call began is missing.
    /// - Throws: `XMLRPCTuples.ConversionError` if the matches are too large for one response.
    func allTuples(_ template: Template, in space: String) async throws -> [Tuple] {
        var tuples: [Tuple] = []
        var bytes = 0
        var pages = PageReader(template, from: space, of: self)
        while let page = try await pages.next() {
            for stored in page {
                bytes += XMLRPCTuples.size(stored.tuple)
                tuples.append(stored.tuple)
            }
            guard bytes <= GatewayLimits.readAllBytes else {
                throw XMLRPCTuples.ConversionError(
                    description: "more than \(GatewayLimits.readAllBytes) bytes match: ask with a narrower template")
            }
            if let position = pages.position { pages.consistency = .sequential(position) }
        }
        return tuples
    }
}
