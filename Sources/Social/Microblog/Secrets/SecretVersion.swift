import RecordCoding
import TupleSpace

/// A secret that has replaced the site's first one: see `SecretService.replace`. The highest number is in use.
///
/// Signatures that give access count only under that version. Older versions stay, to open what was sealed with them. The first secret also goes
/// on signing what gives no access, but must stay valid: see `BlogDatabase.clusterSecret`.
enum SecretVersion {
    enum Column: Int, CaseIterable { case number, bytes }
    static let layout = RecordLayout<Column>(
        "secret version", in: BlogSpaces.settings, limits: .servers(.small, .onePer("replacement of the secrets")),
        onAccountDeletion: .unaffected, afterRestore: .addedFromLatestState)

    static func fields(number: Value, bytes: Value) -> [Value] {
        layout.fields {
            switch $0 {
            case .number: number
            case .bytes: bytes
            }
        }
    }

    static func read(_ fields: [Value]) -> (number: Int, bytes: [UInt8])? {
        guard let row = layout.row(fields), let number = row[.number].int, let bytes = row[.bytes].bytes else {
            return nil
        }
        return (number, bytes)
    }
}

extension BlogDatabase {
    /// The secret for everything that gives access.
    package func currentSecret() async throws -> [UInt8] {
        if let known = index.readIfPresent({ $0.settings.currentSecret }) { return known }
        return try await allSecrets()[0]
    }

    /// The same, as far as this server knows it.
    package var knownCurrentSecret: [UInt8]? { index.read { $0.settings.currentSecret } }

    /// All versions of the secret, the newest first. There is at least one.
    func allSecrets() async throws -> [[UInt8]] {
        let first = try await clusterSecret()
        let versions = try await readAll(SecretVersion.layout.template(), from: BlogSpaces.settings)
        return versions.compactMap { SecretVersion.read($0.tuple.fields) }.sorted { $0.number > $1.number }
            .map(\.bytes) + [first]
    }
}
