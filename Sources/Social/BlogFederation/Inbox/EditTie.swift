import BlogModel
import BlogStore
import Federation
import RichText
import Sodium
import TupleSpace

/// A copy of a remote post that has the same `updated` as the stored version, but reads differently. Many instances give
/// times in whole seconds, so only the post's origin knows which is newer.
package struct EditTie: Sendable {
    private let inbox: InboxService
    private let stored: InboxService.StoredVersion
    private let copy: Note
    private let author: RemotePerson

    /// Nil if there is no tie.
    package init?(_ copy: Note, by author: RemotePerson, in inbox: InboxService) async throws {
        guard copy.updated != nil, let stored = try await inbox.storedVersion(of: copy, by: author),
            stored.updated == copy.updated
        else { return nil }
        (self.inbox, self.stored, self.copy, self.author) = (inbox, stored, copy, author)
        guard digest(of: copy) != digest(of: stored.post) else { return nil }
    }

    /// Stores the origin's version. Without one, the copy wins, unless it has been replaced before.
    /// - Parameters:
    ///   - current: the note that the origin served after this tie was found.
    ///   - activity: the activity that brought the copy. It is forwarded if the copy wins.
    /// - Returns: false if the stored post has changed meanwhile.
    package func settle(with current: Note?, from activity: VerifiedActivity?) async throws -> Bool {
        // A cache may serve a version from before both edits.
        let current = current.flatMap { $0.updated ?? 0 >= copy.updated ?? 0 ? $0 : nil }
        if current == nil, try await inbox.isKnown(digest(of: copy)) { return true }
        let (winner, replaced) = (current ?? copy, digest(of: stored.post))
        var transaction = BlogTransaction(federating: .nothing)
        guard digest(of: winner) != replaced, try await inbox.replace(stored, with: winner, by: author, &transaction)
        else { return true }
        transaction.add(.takeIfAny(space: FederationSpaces.marks, .init(FederationMark.template(replaced))))
        transaction.add(contentsOf: SeenActivity.steps(for: replaced))
        if let activity, digest(of: winner) == digest(of: copy) {
            transaction.add(contentsOf: inbox.steps(toForward: activity))
        }
        do {
            try await inbox.database.commit(transaction)
            return true
        } catch let failure as Failure where failure.code == .statementFailed {
            try await inbox.database.catchUp(.local)
            return false
        }
    }

    private func digest(of note: Note) -> [UInt8] {
        digest(of: inbox.post(from: note, answering: stored.parent, at: nil, by: author))
    }

    /// Identifies a version. It leaves out the parts that change without an edit, such as totals and the addresses of files.
    private func digest(of post: Post?) -> [UInt8] {
        let details = post?.details ?? PostDetails()
        var parts = ["version", copy.id, "\(copy.updated ?? 0)", post?.message ?? "", post?.visibility.rawValue ?? ""]
        parts += [details.warning, "\(details.isSensitive)", details.language ?? ""]
        parts += details.attachments.map { "\($0.width) \($0.height) \($0.description)" }
        parts += (details.remote?.spans ?? []).map { "\($0.kind) \($0.range) \($0.target)" }
        return SHA256.hash(parts.joined(separator: "\0"))
    }
}
