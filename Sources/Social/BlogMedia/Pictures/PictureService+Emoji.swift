import BlogIndexing
import BlogModel
import BlogStore
import BlogText
import Localization
import Pictures
import RecordCoding
import RichText
import TupleSpace

/// The site's custom emoji. Each is a picture of no user, whose description is its code.
extension PictureService {
    package static let emojiLimit = 2_000
    /// Mastodon shows no larger ones.
    package static let emojiBytes = 256 << 10

    package var emoji: [CustomEmoji] {
        index.read { $0.media.allEmoji }.sorted { $0.key < $1.key }.map { CustomEmoji($0, picture: $1) }
    }

    /// The emoji in an account's profile.
    package func emoji(of account: Account) -> [CustomEmoji] {
        guard account.remote == nil else { return account.remoteEmoji }
        let profile = account.shownProfile
        return index.read {
            $0.emoji.local(in: [profile.displayName, profile.note] + profile.fields.flatMap { [$0.name, $0.value] })
        }
    }

    /// Makes an emoji of a picture that an admin has just uploaded. The upload itself expires.
    package func addEmoji(_ code: String, picture: TupleID, by user: SignedInUser) async throws {
        let code = code.trimmed.filter { $0 != ":" }
        guard CustomEmoji.isCode(code), code.count >= 2, !code.contains("-") else {
            throw BlogError(
                .invalid,
                "A code has 2 to \(CustomEmoji.codeLength.upperBound) letters from A to Z, digits and underscores.")
        }
        guard var record = try await image(picture), record.owner == user.name, let files = record.files else {
            throw BlogError.noRecord
        }
        guard files.recording == nil else { throw BlogError(.videoOrSound) }
        guard ["image/png", "image/gif", "image/webp"].contains(record.type) else {
            throw BlogError(.invalid, "Other instances show only emoji in PNG, GIF or WebP. Save this one as PNG.")
        }
        guard files.byteCount <= Self.emojiBytes, index.read({ $0.media.emojiCount }) < Self.emojiLimit else {
            throw BlogError(
                .invalid, "A site has at most \(Self.emojiLimit) emoji, each of at most \(Self.emojiBytes >> 10) KB.")
        }
        record.owner = PictureRecord.emojiOwner
        record.description = code
        let steps: [Transaction.Step] = [
            .absent(space: BlogSpaces.media, Self.template(ofEmoji: code)),
            .write(record.fields(), to: BlogSpaces.media),
        ]
        do {
            try await database.commit(BlogTransaction(for: user, atLeast: .admin, steps))
        } catch let failure as Failure where failure.code == .statementFailed {
            throw BlogError(
                .conflict, "There is an emoji with this code already. Delete it first, or choose another code.")
        }
    }

    /// Posts then show the code.
    package func deleteEmoji(_ code: String, by user: SignedInUser) async throws {
        try await database.commit(
            BlogTransaction(
                for: user, atLeast: .admin, [.takeIfAny(space: BlogSpaces.media, Self.template(ofEmoji: code))]))
    }

    private static func template(ofEmoji code: String) -> Transaction.TemplateExpression {
        .init(PictureRecord.layout.template([.owner: .name(PictureRecord.emojiOwner), .description: .string(code)]))
    }
}
