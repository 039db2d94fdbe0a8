import BlogIndexing
import BlogModel
import BlogStore
import Federation
import RecordCoding
import RichText
import TupleSpace

extension FederationService {
    /// The post that a followed remote account has just written, edited or boosted; nil for other changes.
    package func followedPost(in change: BlogChange) -> TupleID? {
        let (post, sender, arrival): (TupleID, AccountName, TupleID)
        switch change {
        case .posted(let new), .changed(let new): (post, sender, arrival) = (new.id, new.user, new.id)
        case .fact(.boost(let booster, let boosted, _), let id): (post, sender, arrival) = (boosted, booster, id)
        default: return nil
        }
        // Old posts come with a fetched profile, and while a server catches up.
        return sender.isRemote && clock.now < clock.time(of: arrival) + .hours(1) && isFollowed(sender.text)
            ? post : nil
    }

    /// A stored remote post, whoever may read it.
    package func remotePost(_ id: TupleID) async throws -> Post? {
        guard let tuple = index.read({ $0.federation.posts[id] == nil ? nil : $0.limited[id]?.tuple }) else {
            return nil
        }
        return try await database.remotePost(in: tuple)?.post
    }

    /// The readers of a remote picture; nil if this site no longer shows it.
    package func visibility(of picture: ProxiedPicture) async throws -> Visibility? {
        guard index.isServing else { throw BlogError.reading }
        if let account = index.read({ $0.federation.account(id: picture.subject) }) {
            if !account.remoteEmoji.isEmpty, account.remote?.emoji.contains(where: { $0.url == picture.url }) == true {
                return .public
            }
            let isAvatar = account.remoteAvatar != nil && account.remote?.avatar == picture.url
            return isAvatar || account.remoteHeader != nil && account.remote?.header == picture.url ? .public : nil
        }
        guard let tuple = index.read({ $0.limited[picture.subject]?.tuple }) else {
            // Moderators see a reported post until the report is resolved, even if the post is deleted.
            let copies = try await server.readAll(
                ReportedPost.layout.template(), from: BlogSpaces.reports,
                page: Page(only: picture.subject), consistency: .local)
            return copies.tuples.isEmpty ? nil : .direct
        }
        guard let post = try await database.remotePost(in: tuple)?.post,
            case let details = post.details,
            details.attachments.contains(where: { [$0.remote?.url, $0.remote?.poster].contains(picture.url) })
                || details.remote?.tags.emoji.contains(where: { $0.url == picture.url }) == true,
            index.read({ !$0.federation.isSuspended(post.user) && !$0.federation.refusesPictures(of: post.user) })
        else { return nil }
        return post.visibility
    }
}
