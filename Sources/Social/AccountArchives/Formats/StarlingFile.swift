import Federation
import Microblog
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

/// Writes Starling's own export, which `StarlingFileReader` reads. See docs/reference/exports.md.
enum StarlingFile {
    /// The name of the file within an archive.
    static let name = "starling.json"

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
        let groups = export.groups.isEmpty ? [] : [JSON.Member("groups", texts(export.groups))]
        return file.adding(export.personal.json).adding(.object(optional + groups))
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
        if post.choice.isMembersOnly { add("members_visibility", .string(post.visibility.rawValue)) }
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
        if let name = picture.name { description = description.adding(["name": .string(name)]) }
        if let focus = picture.focus { description = description.adding(["focus": .string(focus.text)]) }
        return picture.path.map { description.adding(["file": .string($0)]) } ?? description
    }

    private static func poll(_ results: QuestionResults, _ now: WallTime) -> JSON {
        let votes = results.votes(at: now)
        return [
            "end": .string(Timestamp.precise(results.question.end)), "voters": .count(results.voters),
            "options": .array(
                results.question.options.enumerated().map { index, title in
                    ["title": .string(title), "votes": votes.map { .count($0[index]) } ?? .null]
                }),
        ]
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
}
