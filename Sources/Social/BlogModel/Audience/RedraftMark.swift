import BlogText
import ByteCoding
import RecordCoding
import TupleSpace

/// The audience of a post that an app has deleted. Apps edit by deleting a post and sending a copy, and nothing in that request says that it is one.
package struct RedraftMark: Equatable, Sendable {
    package enum Column: Int, CaseIterable { case user, audience, digests, unclearNames, awaitsCopy }
    package static let layout = RecordLayout<Column>(
        "redraft audience", in: BlogSpaces.settings, limits: .servers(.large, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)
    package enum ShortColumn: Int, CaseIterable { case user }
    /// The form before `Feature.storedAudiences`. It only says that the copy must stay on the site.
    package static let shortLayout = RecordLayout<ShortColumn>(
        "redraft", in: BlogSpaces.settings, limits: .servers(.small, .passing),
        onAccountDeletion: .remove(whereNamedIn: [.user]), afterRestore: .fromBackup)

    package static let lifetime = TimeSpan.hours(1)

    package let user: AccountName
    package let audience: Audience
    /// The digests of the text as its author wrote it, and as apps get it.
    private let digests: [UInt64]
    /// The people whom a Markdown text would gain or lose as plain text, as in `@bob\_lee`.
    package var unclearNames: [AccountName] = []
    /// False once a copy has arrived in the private topic.
    package var awaitsCopy = true

    package init(of original: Draft, for audience: Audience, by user: AccountName) {
        self.user = user
        self.audience = audience
        var source = original
        source.message = audience.sourceForApps(original.message, original.details)
        digests = [original, source].map(Self.digest)
    }

    /// Tells drafts apart by their parent and their words, or else their pictures.
    package static func digest(of draft: Draft) -> UInt64 {
        let words = PostRules.plain(message: draft.message).filter { !$0.isWhitespace }
        var hash = StableHash()
        hash.mix(draft.inReplyTo?.rawValue ?? 0)
        Array(words.utf8).withUnsafeBytes { hash.mix($0) }
        for image in draft.details.attachments where words.isEmpty { hash.mix(image.id.rawValue) }
        return hash.value >> 1
    }

    package func has(_ digest: UInt64) -> Bool { digests.contains(digest) }

    /// Whether a draft with another text may be a copy: it has the visibility that stands in for the audience in apps.
    package func mayBeOriginal(of draft: Draft) -> Bool {
        awaitsCopy && draft.visibility == audience.visibilityForApps(on: .open)
    }

    package init?(_ fields: [Value]) {
        if let user = Self.shortLayout.row(fields)?[.user].name {
            self.user = user
            audience = Audience(.public, isMembersOnly: true)
            digests = []
            return
        }
        guard let row = Self.layout.row(fields), let user = row[.user].name, case .list(let digests) = row[.digests]
        else { return nil }
        self.user = user
        audience = Audience(stored: row[.audience])
        self.digests = digests.compactMap(\.unsigned)
        if case .list(let names) = row[.unclearNames] { unclearNames = names.compactMap(\.name) }
        awaitsCopy = row[.awaitsCopy] == .bool(true)
    }

    package var fields: [Value] {
        Self.layout.fields {
            switch $0 {
            case .user: .name(user)
            case .audience: audience.value
            case .digests: .list(digests.map { .unsigned($0) })
            case .unclearNames: .list(unclearNames.map { .name($0) })
            case .awaitsCopy: .bool(awaitsCopy)
            }
        }
    }

    package var shortFields: [Value] {
        Self.shortLayout.fields {
            switch $0 {
            case .user: .name(user)
            }
        }
    }
}
