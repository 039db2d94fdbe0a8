import Federation
import Localization
import Microblog
import TupleJSON

/// Reads the pieces of `starling.json`. People may edit that file, so everything that is not understood is reported.
enum StarlingFileReader {
    /// The members of the file that are arrays.
    static let arrays: Set = [
        "posts", "following", "muted", "blocked", "topics", "bookmarks", "likes", "boosts", "fields", "scheduled",
        "votes", "follow_settings", "lists", "filters", "notes", "pins", "featured_topics", "recommended",
        "collections", "blocked_servers", "moderation",
    ]

    /// Reads an element of one of the `arrays`.
    static func read(
        _ value: JSON, _ array: String, _ number: Int, into export: inout AccountExport, _ leftOut: inout SkippedItems
    ) throws(BlogError) {
        let place = "\(array) \(number)"
        func entry<Entry>(_ parse: (inout JSONFields) -> Entry) -> [Entry] {
            leftOut.entry(value, at: place, parse).map { [$0] } ?? []
        }
        func name() throws(BlogError) -> String {
            guard let name = value.string else { throw .unreadable("\(array) has something other than names") }
            return name
        }
        switch array {
        case "posts": if let post = try post(value, number, at: place, &leftOut) { export.posts.append(post) }
        case "scheduled": if let post = try post(value, number, at: place, &leftOut) { export.scheduled.append(post) }
        case "following": export.following.append(AccountName(try name()))
        case "muted": export.muted.append(AccountName(try name()))
        case "blocked": export.blocked.append(AccountName(try name()))
        case "topics": export.topics.append(try name())
        case "featured_topics": export.personal.featuredTopics.append(try name())
        case "recommended": export.personal.endorsed.append(AccountName(try name()))
        case "blocked_servers": export.personal.blockedHosts.append(try name())
        case "follow_settings": export.followOptions.merge(entry(followOptions)) { $1 }
        case "bookmarks": export.bookmarks += entry(reference)
        case "pins": export.personal.pins += entry(reference)
        case "fields": export.profile.fields += entry { .init(name: $0.required("name"), value: $0.required("value")) }
        case "notes":
            export.personal.notes += entry { .init(user: AccountName($0.required("user")), text: $0.required("note")) }
        case "lists": export.personal.lists += entry(list)
        case "filters": export.personal.filters += entry(filter)
        case "collections": export.personal.collections += entry(collection)
        default: return
        }
    }

    /// Reads a member of the file that is no array.
    /// - Returns: false if its key is unknown.
    static func read(
        _ member: JSON.Member, into export: inout AccountExport, _ leftOut: inout SkippedItems
    ) throws(BlogError) -> Bool {
        let key = JSONFields.key(member.name)
        var fields = JSONFields(.object([member]))
        switch key {
        case "display_name": export.profile.displayName = fields.text(key) ?? ""
        case "note": export.profile.note = fields.text(key) ?? ""
        case "site": export.site = fields.text(key)
        case "avatar": export.avatar = fields.text(key)
        case "header": export.header = fields.text(key)
        case "avatar_description": export.avatarDescription = fields.text(key) ?? ""
        case "header_description": export.headerDescription = fields.text(key) ?? ""
        case "preferences": export.personal.preferences = fields.objects(key, preferences).first ?? Preferences()
        case "user", "email": fields.ignore(key)
        case "visibility": throw .unreadable("it has a visibility outside of its posts. Write it into each post")
        case _ where arrays.contains(key): throw .unreadable("\(member.name) is not an array")
        default: return false
        }
        for key in fields.unknownKeys { leftOut.add(unknown: key) }
        for value in fields.unreadable { leftOut.add("Settings that cannot be read", value) }
        return true
    }

    // MARK: - Posts

    private static func post(
        _ value: JSON, _ number: Int, at place: String, _ leftOut: inout SkippedItems
    ) throws(BlogError) -> AccountExport.Post? {
        var fields = JSONFields(value)
        guard let message = fields.text("message") else { throw .unreadable("post \(number) has no message") }
        var post = AccountExport.Post(time: fields.time("time"), message: message)
        if let topic = fields.take("topic") {
            guard let name = topic.string else { throw .unreadable("the topic of post \(number) is not text") }
            post.topic = name
        }
        let general = try visibility(fields.take("visibility"), ofPost: number)
        let amongMembers = try visibility(fields.take("members_visibility"), ofPost: number)
        // An export calls a members-only post direct, for programs that know only `visibility`.
        let stated = general == .direct ? [amongMembers ?? general] : [amongMembers, general]
        let narrowest = Visibility.allCases.last { stated.contains($0) }
        post.choice = Audience(narrowest ?? .public).keptOnSite(if: amongMembers != nil)
        post.id = fields.text("id") ?? ""
        post.audience = fields.list("audience", \.name)
        post.details.warning = fields.text("warning") ?? ""
        post.details.isSensitive = fields.flag("sensitive") ?? false
        post.details.isMarkdown = fields.flag("markdown") ?? false
        post.details.replyPolicy = fields.choice("replies") ?? .everybody
        post.details.language = fields.text("language")
        post.pictures = fields.objects("images", picture)
        post.answers = fields.objects("answers", reference).first
        post.quotes = fields.objects("quotes", reference).first
        // The message has the poll's options.
        fields.ignore("poll")
        // Without a visibility, any unknown key may be a misspelled or translated one.
        let doubts =
            narrowest == nil
            ? fields.unknownKeys + (post.audience.isEmpty ? [] : ["audience"])
            : fields.unknownKeys.filter(mayLimitReaders)
        if let key = doubts.first {
            leftOut.add("Posts that do not say who can read them", "\(place), \(key.clipped(to: 40))")
            return nil
        }
        return leftOut.accepts(fields, at: place) ? post : nil
    }

    /// Whether an unknown key is one like `local_only` or `private`.
    private static func mayLimitReaders(_ key: String) -> Bool {
        ["visib", "priva", "only", "member", "direct", "topi"].contains { key.contains($0) }
    }

    private static func visibility(_ written: JSON?, ofPost number: Int) throws(BlogError) -> Visibility? {
        guard let written else { return nil }
        guard let visibility: Visibility = written.choice() else {
            let known = Visibility.allCases.map(\.rawValue).joined(separator: ", ")
            throw .unreadable("the visibility of post \(number) is not one of \(known)")
        }
        return visibility
    }

    private static func picture(_ fields: inout JSONFields) -> AccountExport.Picture {
        .init(
            description: fields.text("description") ?? "", path: fields.text("file"),
            focus: fields.read("focus") { $0.string.flatMap { try? PictureFocus($0) } }, name: fields.text("name"))
    }

    private static func reference(_ fields: inout JSONFields) -> AccountExport.Reference {
        .init(id: fields.required("id"), user: fields.read("user", \.name) ?? "")
    }

    // MARK: - Settings

    private static func followOptions(_ fields: inout JSONFields) -> (AccountName, FollowOptions) {
        var options = FollowOptions()
        options.wantsNotifications = fields.flag("notify") ?? false
        options.hidesBoosts = fields.flag("boosts") == false
        options.languages = fields.list("languages", \.string)
        options.hearsMuted = fields.flag("notifications") ?? false
        options.mutedUntil = fields.time("muted_until")
        return (AccountName(fields.required("user")), options)
    }

    private static func list(_ fields: inout JSONFields) -> PersonalExport.List {
        .init(
            title: fields.required("title"), replies: fields.choice("replies") ?? .list,
            isExclusive: fields.flag("exclusive") ?? false, people: fields.list("people", \.name))
    }

    private static func filter(_ fields: inout JSONFields) -> PersonalExport.Filter {
        .init(
            title: fields.required("title"), places: fields.list("places") { $0.choice() },
            action: fields.choice("action") ?? .warn, end: fields.time("end"),
            words: fields.objects("words") { .init(text: $0.required("word"), isWhole: $0.flag("whole") ?? false) })
    }

    private static func collection(_ fields: inout JSONFields) -> PersonalExport.Collection {
        var collection = PersonalExport.Collection(name: fields.required("name"))
        collection.description = fields.text("description") ?? ""
        collection.language = fields.text("language")
        collection.topic = fields.text("topic")
        collection.isSensitive = fields.flag("sensitive") ?? false
        collection.people = fields.list("people", \.name)
        collection.isDiscoverable = fields.flag("discoverable") ?? fields.unknownKeys.isEmpty
        return collection
    }

    /// An unreadable preference gets the value that shows the user to fewer people.
    private static func preferences(_ fields: inout JSONFields) -> Preferences {
        var preferences = Preferences()
        preferences.visibility = fields.choice("visibility", ifUnreadable: Visibility.private) ?? .public
        preferences.language = fields.text("language")
        preferences.approvesFollowers = fields.read("approve_followers", \.yesOrNo, ifUnreadable: true) ?? false
        preferences.quotePolicy = fields.choice("quote_policy", ifUnreadable: QuotePolicy.nobody) ?? .everybody
        preferences.scheme = fields.choice("scheme")
        preferences.readLanguages = Array(fields.list("read_languages", \.string).prefix(100))
        for flag in Preferences.flags {
            var changed = Preferences()
            changed[flag] = !flag.defaultValue
            let narrower = Preferences().narrowed(by: changed)[flag]
            preferences[flag] = fields.read(flag.exportKey, \.yesOrNo, ifUnreadable: narrower) ?? flag.defaultValue
        }
        fields.ignore("delete_old_posts")
        return preferences
    }
}
