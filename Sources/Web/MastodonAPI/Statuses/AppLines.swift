import BlogText
import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import RichText
import TupleSpace

/// The lines that apps get with a post, for all that they do not know. Apps send them back in edits and copies, where
/// `ReturnedText` removes them. So a copy keeps its audience, although the site remembers no deleted post.
struct AppLines {
    /// These have signs in place of words, because readers of all languages share one cached text.
    static let (privateSign, openSign) = ("🔒", "👥")
    static let localOnly = "🏠 local_only"
    static let markdown = "📝 text/markdown"
    static let weekly = "🔁 weekly"
    /// An event's id follows this sign, so that a re-draft withdraws the right cancellation.
    static let idSign = "🆔"

    let post: PostContent

    /// Nil if the visibility tells the audience.
    var group: GroupLabel? {
        guard post.visibilityForApps == .private else { return nil }
        return post.group ?? (post.visibility.isClosed ? nil : TopicState(.everybody).label)
    }

    /// No new post can be for the followers within a group. So that label names no group, and a copy is refused.
    func name(_ name: String) -> String { post.visibility.isClosed ? "followers-in-\(name)" : name }

    private var needsLocalOnly: Bool { post.visibility == .private && post.audience.isMembersOnly && post.group == nil }

    private var further: FurtherPictures? { post.remote == nil ? FurtherPictures(of: post.details) : nil }

    /// The text that apps show.
    func content(_ body: FormattedText, of id: TupleID, isReply: Bool, origin: String) -> HTML {
        var html = TextHTML.content(of: post, body, isReply: isReply, origin: origin)
        if post.details.event != nil {
            let ((notice, link), url) = (
                Self.notice(EventText.language(of: post.details)), origin + PagePath.answers(to: id)
            )
            html += "<p>\(notice) <a href=\"\(url)\">\(link)</a></p>"
        }
        if let news = post.details.news, news.linksToAnswers {
            let link = Self.notice(EventText.language(of: post.details)).link
            html += "<p><a href=\"\(origin + PagePath.answers(to: news.event))\">\(link)</a></p>"
        }
        if post.details.poll?.showsNames == true {
            let (notice, link) = Self.noticeOfNames(EventText.language(of: post.details))
            html += "<p>\(notice) <a href=\"\(origin + PagePath.votes(in: id))\">\(link)</a></p>"
        }
        if let further { html += further.html(of: id, origin: origin) }
        for link in FileLink.all(in: post.details, origin: origin) { html += link.html }
        if needsLocalOnly { return "<p>\(Self.localOnly)</p>\(html)" }
        guard let group else { return html }
        let (name, url) = (name(group.name.isEmpty ? group.longName : group.name), origin + PagePath.group(group.id))
        return "<p>\(Self.sign(of: group)) <a href=\"\(url)\">!\(name)</a></p>\(html)"
    }

    /// The text that apps edit, or post again.
    /// - Parameter names: those of the reader's groups.
    /// - Parameter id: nil for a scheduled post.
    func source(_ names: GroupNames, of id: TupleID? = nil, origin: String) -> String {
        let text = post.ownText
        var head: [String] = []
        if let group, !isAddressed(text, to: group, names) {
            head.append("\(Self.sign(of: group)) !\(name(names.name(of: group)))")
        }
        if needsLocalOnly { head.append(Self.localOnly) }
        if post.details.event?.occasion.isWeekly == true { head.append(Self.weekly) }
        // Most apps send Markdown back as plain text, where `@bob\_lee` would mention bob.
        if post.visibility.isClosed,
            post.details.parts(of: text).compactMap(\.accountName)
                != MessagePart.parts(of: text).compactMap(\.accountName)
        {
            head.append(Self.markdown)
        }
        var tail: [String] = []
        if let plan = post.details.event {
            tail = plan.lines
            if let id { tail.append("\(Self.idSign) \(id)") }
            tail.append(Self.notice(EventText.language(of: post.details)).text)
        }
        if post.details.poll?.showsNames == true {
            tail.append(Self.noticeOfNames(EventText.language(of: post.details)).text)
        }
        if let further { tail.append(further.text(origin: origin)) }
        let files = FileLink.all(in: post.details, origin: origin).map(\.text)
        return [head, [text], tail, files].filter { !$0.isEmpty }.map { $0.joined(separator: "\n") }.joined(
            separator: "\n\n")
    }

    /// Tells the users of apps that an event's poll is not secret.
    static func notice(_ say: Language) -> (text: String, link: String) {
        (say("Answers show names."), say("See all answers, or change yours"))
    }

    /// The same for a poll that shows names.
    static func noticeOfNames(_ say: Language) -> (text: String, link: String) {
        ("👤 " + say("Readers of this poll see your name with your vote."), say("See who voted"))
    }

    private static func sign(of group: GroupLabel) -> String { group.isOpen ? openSign : privateSign }

    /// Whether the author's own text does the label's job.
    private func isAddressed(_ text: String, to group: GroupLabel, _ names: GroupNames) -> Bool {
        guard !post.visibility.isClosed else { return false }
        let topics = PrivateTopicNames(keys: group.id.isHashtag ? [group.id.topic] : [])
        return [post.details, PostDetails()].allSatisfy { !topics.keys(in: text, $0).isEmpty }
            || GroupWord.all(in: text).contains {
                $0.form == .exact && ($0.isFirst || !group.isOpen) && names.meaning(of: $0.name) == .group(group.id)
            }
    }
}
