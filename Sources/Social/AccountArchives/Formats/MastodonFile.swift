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
        guard let time = note.published.map(WallTime.init(milliseconds:)) else {
            leftOut.add("Posts without a date")
            return nil
        }
        guard let visibility = note.audience.flatMap({ Visibility(rawValue: $0.rawValue) }) else {
            leftOut.add("Posts that do not say who can read them")
            return nil
        }
        let event = note.content.event.map { EventPlan(remote: $0).lines } ?? []
        var post = AccountExport.Post(time: time, message: ([note.message] + event).joined(separator: "\n"))
        if note.poll == nil, event.isEmpty, let markdown = note.content.text(note.tags).markdown {
            var plain = post
            if let host = HTMLText.host(of: note.author) { plain.callPeople(at: String(host)) }
            post.plainMessage = plain.message
            post.message = markdown
            post.details.isMarkdown = true
        }
        if note.poll != nil { leftOut.add("The results of polls, whose options stay as text") }
        // Local-only posts are addressed to the public. Hometown marks them by a flag, and glitch-soc by an eye at the end of the text.
        let last = note.message.unicodeScalars.last { !$0.properties.isWhitespace && $0 != "\u{FE0F}" }
        let isLocal = flag("localOnly", activity["object"]?["localOnly"], ifUnreadable: true, &leftOut)
        post.choice = Audience(visibility).keptOnSite(if: isLocal || last == "\u{1F441}")
        let policy = activity["object"]?["interactionPolicy"]
        post.quotePolicy = people(allowedBy: policy?["canQuote"])
        post.details.replyPolicy = people(allowedBy: policy?["canReply"])
        post.id = note.id
        post.answers = note.inReplyTo.map { .init(id: $0, user: "") }
        post.quotes = note.quote.map { .init(id: $0, user: "") }
        if !note.tags.emoji.isEmpty { leftOut.add("Custom emoji, whose codes stay as text") }
        post.details.isSensitive = note.isSensitive
        post.details.language = note.language
        warn(of: note.warning, &post)
        post.pictures = note.attachments.map {
            .init(description: $0.description, path: $0.url, focus: $0.focus.flatMap { try? PictureFocus($0) })
        }
        if let host = HTMLText.host(of: note.author) { post.callPeople(at: String(host)) }
        return post
    }

    /// False if the value is missing or null.
    private static func flag(_ key: String, _ value: JSON?, ifUnreadable narrower: Bool, _ leftOut: inout SkippedItems)
        -> Bool
    {
        guard let value else { return false }
        if case .null = value { return false }
        if let flag = value.yesOrNo { return flag }
        leftOut.add("Settings that cannot be read", "\(key): \(value.excerpt)")
        return narrower
    }

    /// The people who need no approval under a rule. Nobody approves by hand here.
    private static func people(allowedBy rule: JSON?) -> QuotePolicy {
        guard let rule else { return .everybody }
        let people = (rule["automaticApproval"] ?? rule["always"])?.values.compactMap(\.string) ?? []
        if people.contains(where: { $0.hasSuffix("Public") }) { return .everybody }
        return people.contains { $0.hasSuffix("/followers") } ? .followers : .nobody
    }

    /// Sets the post's warning. Mastodon allows longer ones. If a warning is too long, its full text is also added before the message.
    private static func warn(of warning: String, _ post: inout AccountExport.Post) {
        post.details.warning = warning
        guard warning.count > BlogLimits.warningLength else { return }
        post.message = "\(warning)\n\n\(post.message)"
        post.details.warning = warning.prefix(BlogLimits.warningLength - 1) + "…"
    }

    // MARK: - actor.json

    static func read(_ member: JSON.Member, into export: inout AccountExport, _ leftOut: inout SkippedItems) {
        func flag(ifUnreadable narrower: Bool) -> Bool {
            Self.flag(member.name, member.value, ifUnreadable: narrower, &leftOut)
        }
        switch member.name {
        case "name": export.profile.displayName = member.value.string ?? ""
        case "summary": export.profile.note = HTMLText.text(of: member.value.string ?? "")
        case "icon": (export.avatar, export.avatarDescription) = picture(member.value)
        case "image": (export.header, export.headerDescription) = picture(member.value)
        case "manuallyApprovesFollowers": export.personal.preferences.approvesFollowers = flag(ifUnreadable: true)
        case "indexable": export.personal.preferences.isIndexable = flag(ifUnreadable: false)
        case "discoverable": export.personal.preferences.isDiscoverable = flag(ifUnreadable: false)
        default: return
        }
    }

    private static func picture(_ image: JSON) -> (path: String?, description: String) {
        (image["url"]?.string, image["summary"]?.string ?? image["name"]?.string ?? "")
    }

    static func read(filter value: JSON, _ number: Int, into export: inout AccountExport, _ leftOut: inout SkippedItems)
    {
        var fields = JSONFields(value)
        var filter = PersonalExport.Filter(title: fields.required("title"))
        filter.places = fields.list("context") { $0.choice() }
        filter.action = fields.choice("action") ?? .warn
        // Mastodon has written both keys.
        filter.end = fields.time("expires_at") ?? fields.time("expire_at")
        filter.words = fields.objects("keywords_attributes") {
            .init(text: $0.required("keyword"), isWhole: $0.flag("whole_word") ?? false)
        }
        if fields.take("statuses")?.elements.isEmpty == false { leftOut.add("Single posts in filters", filter.title) }
        if leftOut.accepts(fields, at: "custom_filters \(number)") { export.personal.filters.append(filter) }
    }

    static func read(field: JSON, into profile: inout Profile, _ leftOut: inout SkippedItems) {
        guard let name = field["name"]?.string, let value = field["value"]?.string else {
            return leftOut.add("Entries with a missing or unreadable value", "attachment: \(field.excerpt)")
        }
        profile.fields.append(.init(name: name, value: HTMLText.text(of: value)))
    }
}
