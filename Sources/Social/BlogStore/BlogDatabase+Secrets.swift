import BlogIndexing
import BlogModel
import RecordCoding
import TupleSpace

extension BlogDatabase {
    /// The secret for everything that gives access.
    package func currentSecret() async throws -> [UInt8] {
        if let known = index.readIfPresent({ $0.settings.currentSecret }) { return known }
        return try await allSecrets()[0]
    }

    /// The same, as far as this server knows it.
    package var knownCurrentSecret: [UInt8]? { index.read { $0.settings.currentSecret } }

    /// All versions of the secret, the newest first. There is at least one.
    package func allSecrets() async throws -> [[UInt8]] {
        let first = try await clusterSecret()
        let versions = try await readAll(SecretVersion.layout.template(), from: BlogSpaces.settings)
        return versions.compactMap { SecretVersion.read($0.tuple.fields) }.sorted { $0.number > $1.number }
            .map(\.bytes) + [first]
    }
}

extension BlogDatabase {

    /// Removes the tuples of all layouts whose `RestoreRule` is `dropped`.
    /// - Parameter time: newer tuples stay.
    /// - Returns: their number.
    @discardableResult
    package func dropOneTimeRecords(before time: WallTime = .distantFuture) async throws -> Int {
        var count = 0
        for shape in Records.all where shape.afterRestore == .dropped {
            for stored in try await readAll(Template(shape.templateFields), from: shape.space)
            where clock.time(of: stored.id) < time {
                if try await server.take(stored.id, from: shape.space).tuple != nil { count += 1 }
            }
        }
        return count
    }
}
