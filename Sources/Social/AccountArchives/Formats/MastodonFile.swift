import RichText
import Federation
import Localization
import Microblog
import TupleJSON

/// Reads the files of a Mastodon archive: `outbox.json`, `actor.json`, `likes.json` and `bookmarks.json`. Their format is ActivityPub, which other
/// services use, too.
enum MastodonFile {
    /// - Returns: nil if the entry is a boost of another person's post, or no post at all.
    static func post(_ activity: JSON, _ leftOut: inout SkippedItems) -> AccountExport.Post? {
        if activity["type"]?.string == "Announce" {
            leftOut.add("Boosts of other people’s posts")
            return nil
        }
        guard let note = Note(in: activity) else {
            leftOut.add("Entries that are not posts")
            return nil
        }
        guard let time = note.published else {
            leftOut.add("Posts without a date")
            return nil
        }
        guard let visibility = note.audience.flatMap({ Visibility(rawValue: $0.rawValue) }) else {
            leftOut.add("Posts that do not say who can read them")
            return nil
        }
        var post = AccountExport.Post(time: time, message: note.message)
        post.visibility = visibility
        // Hometown addresses its local-only posts to the public, and marks them only by this flag.
        post.details.isMembersOnly = activity["object"]?["localOnly"]?.isTrue == true
        post.id = note.id
        post.answers = note.inReplyTo.map { .init(id: $0, user: "") }
        (post.details.isSensitive, post.details.language) = (note.isSensitive, note.language)
        warn(of: note.warning, &post)
        post.pictures = note.attachments.map { .init(description: $0.description, path: $0.url) }
        if let host = HTMLText.host(of: note.author) { post.callPeople(at: String(host)) }
        return post
    }

    /// Sets the post's warning. Mastodon allows longer ones. If a warning is too long, its full text is also added before the message.
    private static func warn(of warning: String, _ post: inout AccountExport.Post) {
        post.details.warning = warning
        guard warning.count > BlogLimits.warningLength else { return }
        post.message = "\(warning)\n\n\(post.message)"
        post.details.warning = warning.prefix(BlogLimits.warningLength - 1) + "…"
    }

    // MARK: - actor.json

    static func read(_ member: JSON.Member, into export: inout AccountExport) {
        switch member.name {
        case "name": export.profile.displayName = member.value.string ?? ""
        case "summary": export.profile.note = HTMLText.text(of: member.value.string ?? "")
        case "icon": export.avatar = member.value["url"]?.string
        case "image": export.header = member.value["url"]?.string
        default: return
        }
    }

    static func read(field: JSON, into profile: inout Profile) {
        guard let name = field["name"]?.string, let value = field["value"]?.string else { return }
        profile.fields.append(.init(name: name, value: HTMLText.text(of: value)))
    }
}
