import BlogIndexing
import BlogModel
import BlogStore
import TupleSpace

/// A post as it was between two edits.
package struct PostVersion: Sendable {
    /// The first version has 1.
    package var number: Int
    /// The id that tells its time.
    package var since: TupleID
    package var message: String
    package var details: PostDetails
}

extension TimelineService {
    /// The current version of a post and the newest earlier ones that fit into `ResponseLimits.historyBytes`, oldest first.
    package func history(of id: TupleID, for reader: Reader?) async throws -> [PostVersion] {
        try await turns.read {
            let status = try await status(id, for: reader)
            guard case .post(let post) = status.content else { return ([], 0) }
            var (versions, bytes) = versions(of: post, id, by: status.account)
            // A former member's programs can still write and replace earlier versions, whose text would reach the group.
            let author = status.account.name
            if reader.name != author, index.read({ $0.groups.isFormerMember(author, atPost: id) }) {
                versions = versions.suffix(1)
            }
            if let reader, reader.name != author, post.visibility.isClosed {
                versions = Self.versions(versions, of: post, by: author, readableBy: reader.name, in: index)
            }
            guard post.quote != nil || post.group != nil else { return (versions, bytes) }
            let shown = versions.map { version in
                var version = version
                let words = version.details.ownText(of: version.message, quoting: post.quote?.post)
                version.message = version.details.message(post.shown(words))
                version.details.warning = post.shown(warning: version.details.warning)
                return version
            }
            return (shown, bytes)
        }
    }

    /// Somebody whom an edit has added reads from the first version that names them. People who read a post for another reason read all.
    private static func versions(
        _ versions: [PostVersion], of post: PostContent, by author: AccountName, readableBy name: AccountName,
        in index: BlogIndex
    ) -> [PostVersion] {
        let (follows, account) = index.read { ($0.person(name)?.follows(author) == true, $0.accounts[name.key]?.id) }
        guard versions.count > 1, post.visibility == .direct || !follows else { return versions }
        let naming = versions.filter { version in
            index.read { $0.mentions.names(name, in: version.message, version.details) }
        }
        guard !naming.isEmpty else { return versions }
        // The name had no owner in a version from before the account.
        let first = naming.first { $0.since > account ?? .max } ?? versions[versions.count - 1]
        return versions.filter { $0.number >= first.number }
    }

    private func versions(of post: PostContent, _ id: TupleID, by author: Account) -> ([PostVersion], bytes: Int) {
        // Each edit has the version that it ended, and is the beginning of the next one.
        let starts = index.read { state in
            var starts = [id]
            state.claims.edits(of: id).forEach(newestFirst: false) { edit in
                starts.append(edit)
                return true
            }
            return starts
        }
        var versions = [
            PostVersion(number: starts.count, since: starts.last ?? id, message: post.message, details: post.details)
        ]
        // Apps get the author and the quoted post with each version.
        let repeated = author.renderedBytes + (post.quote?.status?.renderedBytes ?? 0)
        let pictures = Set(post.details.attachments.map(\.id))
        var (bytes, isComplete) = (0, true)
        for number in starts.indices.dropFirst().reversed() {
            guard case .edit(_, _, var message, var details)? = index.read({ $0.facts[starts[number]] }) else {
                continue
            }
            if details.hasOversizedField || message.utf8.count > ResponseLimits.messageBytes {
                // Reading it has taken time, so many such versions end the list, too.
                bytes += (details.textBytes + message.utf8.count) / 8
                details.shorten()
                message.shorten(toBytes: ResponseLimits.excerptBytes)
                isComplete = false
            }
            // If the author removed a picture from the post, it was deleted.
            details.attachments.removeAll { !pictures.contains($0.id) }
            bytes += repeated + details.renderedBytes(with: message)
            guard bytes <= ResponseLimits.historyBytes else {
                isComplete = false
                break
            }
            versions.append(PostVersion(number: number, since: starts[number - 1], message: message, details: details))
        }
        if !isComplete { log.leftOut.report("earlier version of a post", of: author.name, id: id, from: .page) }
        return (versions.reversed(), bytes)
    }
}
