import BlogModel
import BlogText
import Federation
import RichText
import TupleSpace

/// Finds custom emoji in posts, names and the reactions to announcements.
package struct EmojiLookup {
    let state: BlogIndex.State

    /// Whether the name is one Unicode emoji, or the code of one of the site's.
    package func isEmoji(_ name: String) -> Bool {
        if state.media.emoji(named: name) != nil { return true }
        guard name.utf8.count <= 64, name.count == 1, let first = name.unicodeScalars.first else { return false }
        // Digits have the emoji property, too, but are emoji only as keycaps.
        return first.properties.isEmoji && (!first.isASCII || name.unicodeScalars.last == "\u{20E3}")
            && name.unicodeScalars.allSatisfy { $0.properties.canonicalCombiningClass == .notReordered }
    }

    package func shown(_ announcement: Announcement, to reader: Reader?) -> ShownAnnouncement {
        let id = announcement.id
        let reactions = state.announcements.reactions(to: id).filter { isEmoji($0.key) }
            .sorted { $0.value.first < $1.value.first }.prefix(BlogLimits.announcementReactions)
        return ShownAnnouncement(
            announcement: announcement, isRead: reader.name.map { state.announcements.isRead(id, by: $0) } ?? false,
            reactions: reactions.map { name, reaction in
                ShownAnnouncement.Reaction(
                    name: name, count: reaction.members.count,
                    isOwn: reader.name.flatMap { reaction.members[$0] } != nil,
                    picture: state.media.emoji(named: name).map { "/media/\($0)" })
            })
    }

    package func local(in texts: [String]) -> [CustomEmoji] {
        guard state.media.emojiCount > 0 else { return [] }
        let codes = Set(
            texts.filter { $0.utf8.count <= 2 * PostRules.messageBytes }.flatMap(CustomEmoji.codes).map(String.init))
        return codes.compactMap { code in state.media.emoji(named: code).map { CustomEmoji(code, picture: $0) } }.sorted
        {
            $0.code < $1.code
        }
    }

    /// The emoji of a post, and those in the name of a local author.
    func all(in post: Post) -> [CustomEmoji] {
        guard post.remote != nil else {
            if state.media.emojiCount == 0 { return [] }
            return local(in: [post.message, post.details.warning, state.author(post.user).displayName ?? ""])
        }
        guard let emoji = post.details.remote?.tags.emoji, !emoji.isEmpty, let secret = state.settings.secret,
            !state.federation.refusesPictures(of: post.user)
        else { return [] }
        return emoji.map { [id = post.id] in
            CustomEmoji($0.code, url: ProxiedPicture($0.url, of: id).path(secret: secret))
        }
    }
}

extension CustomEmoji {
    package init(_ code: String, picture: TupleID) { self.init(code, url: "/media/\(picture)") }
}
