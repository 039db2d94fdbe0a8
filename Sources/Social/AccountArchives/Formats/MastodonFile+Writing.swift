import RichText
import Microblog
import TupleJSON
import TupleSpace
import WebBasics

/// Writes the files of a Mastodon archive, so that its readers open archives of Starling, too.
extension MastodonFile {
    static let names = ["actor.json", "outbox.json", "likes.json", "bookmarks.json"]

    /// The folder in which Mastodon archives have the pictures of posts.
    static let pictures = "media_attachments/files/"

    private static let context = JSON.string("https://www.w3.org/ns/activitystreams")
    private static let everybody = JSON.string("https://www.w3.org/ns/activitystreams#Public")

    /// - Parameters:
    ///   - file: one of `names`.
    ///   - now: some polls show their votes only after the end.
    static func json(_ file: String, _ export: AccountExport, of name: AccountName, _ links: SiteLinks, now: WallTime)
        -> JSON
    {
        func collection(_ items: [JSON]) -> JSON {
            [
                "@context": context, "id": .string(file), "type": "OrderedCollection",
                "totalItems": .count(items.count),
                "orderedItems": .array(items),
            ]
        }
        func addresses(_ posts: [AccountExport.Reference]) -> [JSON] { posts.map { .string(links.post($0.id)) } }
        return switch file {
        case "actor.json": actor(export, name, links)
        case "likes.json": collection(addresses(export.likes))
        case "bookmarks.json": collection(addresses(export.bookmarks))
        default: collection(export.posts.map { activity($0, by: name, links, now) })
        }
    }

    private static func actor(_ export: AccountExport, _ name: AccountName, _ links: SiteLinks) -> JSON {
        let (profile, id) = (export.profile, links.person(name))
        let actor: JSON = [
            "@context": context, "id": .string(id), "type": profile.isBot ? "Service" : "Person",
            "followers": .string("\(id)/followers"), "outbox": "outbox.json", "likes": "likes.json",
            "bookmarks": "bookmarks.json", "preferredUsername": .name(name),
            "name": .string(profile.displayName.isEmpty ? name.text : profile.displayName),
            "summary": .string(links.html(FormattedText(plain: profile.note))), "url": .string(id), "tag": [],
            "attachment": .array(
                profile.fields.map {
                    [
                        "type": "PropertyValue", "name": .string($0.name),
                        "value": .string(links.html(FormattedText(plain: $0.value))),
                    ]
                }),
        ]
        let pictures = [("icon", export.avatar), ("image", export.header)].compactMap { member, path in
            path.map { JSON.Member(member, ["type": "Image", "mediaType": mediaType($0), "url": .string($0)]) }
        }
        return actor.adding(.object(pictures))
    }

    private static func mediaType(_ path: String) -> JSON {
        let ending = path.split(separator: ".").last ?? ""
        return .text(ServedType.allCases.first { $0.fileExtension == ending }?.rawValue)
    }

    // MARK: - Posts

    private static func activity(
        _ post: AccountExport.Post, by name: AccountName, _ links: SiteLinks, _ now: WallTime
    ) -> JSON {
        let (id, actor) = (links.post(post.id), links.person(name))
        let time = post.time.map { JSON.string(Timestamp.precise($0)) } ?? .null
        let (to, cc) = readers(of: post, followers: .string("\(actor)/followers"), links)
        let text = post.ownText
        let content = JSON.string(links.html(post.details.body(of: text)))
        var note: JSON = [
            "id": .string(id), "type": post.poll == nil ? "Note" : "Question",
            "summary": .text(post.details.warning.isEmpty ? nil : post.details.warning),
            "inReplyTo": .text(post.answers.map { links.post($0.id) }), "published": time, "url": .string(id),
            "attributedTo": .string(actor), "to": to, "cc": cc,
            "sensitive": .bool(post.details.isSensitive || !post.details.warning.isEmpty), "content": content,
            "attachment": .array(post.pictures.map { picture($0, in: id) }), "tag": .array(tags(in: text, links)),
        ]
        if let language = post.details.language ?? PostDetails.language(of: text) {
            note = note.adding(["contentMap": .object([.init(language, content)])])
        }
        if let results = post.poll { note = note.adding(poll(results, now)) }
        return [
            "id": .string("\(id)/activity"), "type": "Create", "actor": .string(actor), "published": time, "to": to,
            "cc": cc, "object": note,
        ]
    }

    /// The readers of a post, in the order in which Mastodon names them for each visibility.
    private static func readers(
        of post: AccountExport.Post, followers: JSON, _ links: SiteLinks
    ) -> (to: JSON, cc: JSON) {
        let named = post.audience.map { JSON.string(links.person($0)) }
        return switch post.portableVisibility {
        case .public: (.array([everybody]), .array([followers] + named))
        case .unlisted: (.array([followers]), .array([everybody] + named))
        case .private: (.array([followers]), .array(named))
        case .direct: (.array(named), [])
        }
    }

    /// - Parameter post: the address of the post, in case that the archive lacks the picture. Readers expect an
    ///   address.
    private static func picture(_ picture: AccountExport.Picture, in post: String) -> JSON {
        [
            "type": "Document", "mediaType": mediaType(picture.path ?? ".jpg"),
            "url": .string(picture.path.map { "/\($0)" } ?? post),
            "name": .text(picture.description.isEmpty ? nil : picture.description),
        ]
    }

    private static func tags(in text: String, _ links: SiteLinks) -> [JSON] {
        MessagePart.parts(of: text).compactMap { part in
            switch part {
            case .hashtag(let word):
                ["type": "Hashtag", "href": .string(links.topic(String(word))), "name": .string("#\(word)")]
            case .mention(let name):
                ["type": "Mention", "href": .string(links.person(AccountName(name))), "name": .string("@\(name)")]
            default: nil
            }
        }
    }

    private static func poll(_ results: QuestionResults, _ now: WallTime) -> JSON {
        let votes = results.votes(at: now)
        let options = results.question.options.enumerated().map { place, title -> JSON in
            [
                "type": "Note", "name": .string(title),
                "replies": ["type": "Collection", "totalItems": .count(votes?[place] ?? 0)],
            ]
        }
        let end = JSON.string(Timestamp.precise(results.question.end))
        let poll: JSON = [
            "endTime": end, "votersCount": .count(results.voters),
        ]
        let choices: JSON = .object([.init(results.question.isMultiple ? "anyOf" : "oneOf", .array(options))])
        return poll.adding(choices).adding(results.isOver(at: now) ? ["closed": end] : [:])
    }
}

extension AccountExport.Post {
    /// The visibility for programs that do not know members-only posts, and would publish them.
    var portableVisibility: Visibility { choice.isMembersOnly ? .direct : visibility }

    /// The author's text, without what the message has for programs that know neither pictures nor polls.
    fileprivate var ownText: String {
        var details = PostDetails()
        details.question = poll?.question
        details.attachments = pictures.map {
            AttachedPicture(id: $0.id ?? .init(0), description: "", width: 0, height: 0)
        }
        return details.ownText(of: message)
    }
}
