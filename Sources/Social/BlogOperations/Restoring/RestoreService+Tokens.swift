import BlogModel
import BlogSignIn
import BlogStore
import RecordCoding
import TupleSpace

/// Tokens do not tell their age. So the first attempt to finish a restore notes which ones came with the backup. If it fails, a later attempt leaves
/// those alone that people have made since.
///
/// The notes are `RestoredTokenList`s, and end after a month.
extension RestoreService {
    private static let lease = Timeout.lasting(.days(30))
    private static let (digestLength, digestsPerTuple) = (64, 10_000)

    /// The tokens of the backup that still exist.
    func tokensOfBackup(_ restored: RestoredData) async throws -> [TokenRecord] {
        let all = try await admin.allTokens()
        let template = RestoredTokenList.layout.template([.time: .time(restored.time)])
        let notes = try await server.readAllPages(
            template, from: BlogSpaces.settings, consistency: .linearizable
        ).compactMap { RestoredTokenList.layout.row($0) }
        if let count = notes.first?[.count].int, Set(notes.map { $0[.number].int }).count == count {
            let digests = Set(notes.flatMap { Self.digests(in: $0[.digests].text ?? "") })
            return all.filter { digests.contains($0.digest.text) }
        }
        // An earlier attempt may have ended before it had noted all.
        try await database.takeAll(template, BlogSpaces.settings)
        let count = all.count / Self.digestsPerTuple + 1
        for number in 0..<count {
            let digests = all.dropFirst(number * Self.digestsPerTuple).prefix(Self.digestsPerTuple)
                .map(\.digest.text).joined()
            let steps: [Transaction.Step] = [
                .write(
                    RestoredTokenList.fields(
                        time: .time(restored.time), number: .int(Int64(number)), count: .int(Int64(count)),
                        digests: .string(digests)),
                    to: BlogSpaces.settings, lease: Self.lease)
            ]
            try await database.submit(BlogTransaction(steps))
        }
        return all
    }

    private static func digests(in text: String) -> [String] {
        let bytes = Array(text.utf8)
        return stride(from: 0, to: bytes.count, by: digestLength).map {
            String(decoding: bytes[$0..<min($0 + digestLength, bytes.count)], as: UTF8.self)
        }
    }
}
