import Federation
import Microblog
import Localization
import TupleJSON
import TupleSpace
import WebBasics

extension AccountExport {
    /// The account's data as a JSON file.
    /// - Parameter now: some polls show their votes only after the end.
    package func json(of name: AccountName, now: WallTime = BlogClock().now) -> JSON {
        StarlingFile.json(self, of: name, now: now)
    }
}

/// The format of Starling's own export. See docs/people/web-page.md.
enum StarlingFile {
    /// The name of the file within an archive.
    static let name = "starling.json"

    private static let lists =
        [
            "posts", "following", "muted", "blocked", "topics", "bookmarks", "likes", "boosts", "fields", "scheduled",
            "votes", "follow_settings",
        ] + PersonalExport.arrays

    static func knows(_ member: String) -> Bool { lists.contains(member) }

    // MARK: - Writing

    static func json(_ export: AccountExport, of name: AccountName, now: WallTime) -> JSON {
        func texts(_ texts: [String]) -> JSON { .array(texts.map { .string($0) }) }
        func names(_ names: [AccountName]) -> JSON { .array(names.map { .name($0) }) }
        func references(_ posts: [AccountExport.Reference]) -> JSON { .array(posts.map(reference)) }
        let file: JSON = [
            "user": .name(name), "display_name": .string(export.profile.displayName),
            "note": .string(export.profile.note), "posts": .array(export.posts.map { post($0, now) }),
            "following": names(export.following), "muted": names(export.muted), "blocked": names(export.blocked),
            "follow_settings": .array(
                export.followOptions.sorted { $0.key < $1.key }.map { $0.value.json(for: $0.key) }),
            "topics": texts(export.topics), "bookmarks": references(export.bookmarks),
            "likes": references(export.likes), "boosts": references(export.boosts),
            "votes": .array(
                export.votes.map { reference($0.post).adding(["options": texts($0.options)]) }),
            "scheduled": .array(export.scheduled.map { post($0, now) }),
            "fields": .array(
                export.profile.fields.map { ["name": .string($0.name), "value": .string($0.value)] }),
        ]
        let optional = [
            ("site", export.site), ("email", export.email), ("avatar", export.avatar), ("header", export.header),
            ("avatar_description", export.avatarDescription.isEmpty ? nil : export.avatarDescription),
            ("header_description", export.headerDescription.isEmpty ? nil : export.headerDescription),
        ].compactMap {
            name, text in
            text.map { JSON.Member(name, .string($0)) }
        }
        return file.adding(export.personal.json).adding(.object(optional))
    }

    private static func reference(_ post: AccountExport.Reference) -> JSON {
        ["id": .string(post.id), "user": .name(post.user)]
    }

    private static func post(_ post: AccountExport.Post, _ now: WallTime) -> JSON {
        var members: [JSON.Member] = []
        func add(_ name: String, _ value: JSON?) { if let value { members.append(.init(name, value)) } }
        add("time", post.time.map { .string(Timestamp.precise($0)) })
        add("topic", post.topic.map { .string($0) })
        add("message", .string(post.message))
        add("id", .string(post.id))
        add("visibility", .string(post.portableVisibility.rawValue))
        if post.details.isMembersOnly { add("members_visibility", .string(post.visibility.rawValue)) }
        if !post.audience.isEmpty { add("audience", .array(post.audience.map { .name($0) })) }
        if !post.details.warning.isEmpty { add("warning", .string(post.details.warning)) }
        if post.details.isSensitive { add("sensitive", true) }
        if post.details.isMarkdown { add("markdown", true) }
        if post.details.replyPolicy != .everybody { add("replies", .string(post.details.replyPolicy.rawValue)) }
        add("language", post.details.language.map { .string($0) })
        if !post.imageDescriptions.isEmpty {
            add("images", .array(post.pictures.map(picture)))
        }
        add("answers", post.answers.map(reference))
        add("quotes", post.quotes.map(reference))
        add("poll", post.poll.map { poll($0, now) })
        return .object(members)
    }

    private static func picture(_ picture: AccountExport.Picture) -> JSON {
        var description: JSON = ["description": .string(picture.description)]
        if let focus = picture.focus { description = description.adding(["focus": .string(focus.text)]) }
        return picture.path.map { description.adding(["file": .string($0)]) } ?? description
    }

    private static func poll(_ results: PollResults, _ now: WallTime) -> JSON {
        let votes = results.votes(at: now)
        return [
            "end": .string(Timestamp.precise(results.poll.end)), "voters": .count(results.voters),
            "options": .array(
                results.poll.options.enumerated().map { index, title in
                    ["title": .string(title), "votes": votes.map { .count($0[index]) } ?? .null]
                }),
        ]
    }

    // MARK: - Reading

    /// Reads an element of a list. Unknown members are ignored, because other programs may write more.
    static func read(_ value: JSON, _ list: String, _ number: Int, into export: inout AccountExport) throws(BlogError) {
        switch list {
        case "posts": export.posts.append(try post(value, number))
        case "scheduled": export.scheduled.append(try post(value, number))
        case "following": export.following.append(AccountName(try name(value, list)))
        case "muted": export.muted.append(AccountName(try name(value, list)))
        case "blocked": export.blocked.append(AccountName(try name(value, list)))
        case "follow_settings":
            guard let name = value["user"]?.name else { return }
            export.followOptions[name] = FollowOptions(value)
        case "topics": export.topics.append(try name(value, list))
        case "bookmarks": if let post = reference(value) { export.bookmarks.append(post) }
        case "fields":
            guard let name = value["name"]?.string, let text = value["value"]?.string else { return }
            export.profile.fields.append(.init(name: name, value: text))
        default: export.personal.read(value, of: list)
        }
    }

    static func read(_ member: JSON.Member, into export: inout AccountExport) throws(BlogError) {
        switch member.name {
        case "display_name": export.profile.displayName = member.value.string ?? ""
        case "note": export.profile.note = member.value.string ?? ""
        case "site": export.site = member.value.string
        case "avatar": export.avatar = member.value.string
        case "header": export.header = member.value.string
        case "avatar_description": export.avatarDescription = member.value.string ?? ""
        case "header_description": export.headerDescription = member.value.string ?? ""
        case "preferences": export.personal.read(preferences: member.value)
        case _ where knows(member.name):
            throw .unreadable("\(member.name) is not an array")
        default: return
        }
    }

    private static func post(_ value: JSON, _ number: Int) throws(BlogError) -> AccountExport.Post {
        guard let message = value["message"]?.string else { throw .unreadable("post \(number) has no message") }
        var post = AccountExport.Post(time: value["time"]?.string.flatMap(WallTime.init(written:)), message: message)
        if let topic = value["topic"] {
            guard let name = topic.string else { throw .unreadable("the topic of post \(number) is not text") }
            post.topic = name
        }
        post.details.isMembersOnly = value["members_visibility"] != nil
        if let word = value["members_visibility"] ?? value["visibility"] {
            // An unknown visibility is an error. Otherwise, a private post could become public.
            guard let visibility = word.string.flatMap(Visibility.init) else {
                let known = Visibility.allCases.map(\.rawValue).joined(separator: ", ")
                throw .unreadable("the visibility of post \(number) is not one of \(known)")
            }
            post.visibility = visibility
        }
        post.id = value["id"]?.string ?? ""
        post.audience = value["audience"]?.elements.compactMap(\.name) ?? []
        post.details.warning = value["warning"]?.string ?? ""
        post.details.isSensitive = value["sensitive"]?.isTrue ?? false
        post.details.isMarkdown = value["markdown"]?.isTrue ?? false
        post.details.replyPolicy = value["replies"]?.string.flatMap(QuotePolicy.init(rawValue:)) ?? .everybody
        post.details.language = value["language"]?.string
        post.pictures = (value["images"]?.elements ?? []).map {
            .init(
                description: $0["description"]?.string ?? "", path: $0["file"]?.string,
                focus: $0["focus"]?.string.flatMap { try? PictureFocus($0) })
        }
        post.answers = value["answers"].flatMap(reference)
        post.quotes = value["quotes"].flatMap(reference)
        return post
    }

    private static func reference(_ value: JSON) -> AccountExport.Reference? {
        value["id"]?.string.map { .init(id: $0, user: value["user"]?.name ?? "") }
    }

    private static func name(_ value: JSON, _ list: String) throws(BlogError) -> String {
        guard let name = value.string else { throw .unreadable("\(list) has something other than names") }
        return name
    }
}

extension FollowOptions {
    /// The settings for one person, without the usual ones.
    fileprivate func json(for name: AccountName) -> JSON {
        var members = [JSON.Member("user", .name(name))]
        if wantsNotifications { members.append(.init("notify", true)) }
        if hidesBoosts { members.append(.init("boosts", false)) }
        if !languages.isEmpty { members.append(.init("languages", .array(languages.map { .string($0) }))) }
        if hearsMuted { members.append(.init("notifications", true)) }
        if let mutedUntil {
            members.append(.init("muted_until", .string(Timestamp.precise(mutedUntil))))
        }
        return .object(members)
    }

    fileprivate init(_ json: JSON) {
        self.init()
        wantsNotifications = json["notify"]?.isTrue ?? false
        hidesBoosts = json["boosts"].map { !$0.isTrue } ?? false
        languages = json["languages"]?.elements.compactMap(\.string) ?? []
        hearsMuted = json["notifications"]?.isTrue ?? false
        mutedUntil = json["muted_until"]?.string.flatMap(WallTime.init(written:))
    }
}
