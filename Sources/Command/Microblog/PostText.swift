import CommandArguments
import Foundation
import Microblog
import TupleJSON
import TupleSpace

struct WarningOptions: ParsableArguments {
    @Flag(help: "Also show the text behind content warnings.")
    var open = false
}

/// A post in the output of commands.
struct PostText {
    var post: Post
    /// The content warning. It is shown instead of the message, unless the user asks for the message.
    var warning = ""
    var audience = Audience.public()
    var time: WallTime
    /// The group, if the post's topic is only its id.
    var group: JSON?

    init(_ post: Post, _ clock: BlogClock) {
        self.post = post
        time = clock.time(of: post.id)
    }

    /// Reads a post from the Mastodon API.
    init(_ status: JSON) {
        post = Post(
            id: TupleID(status.member("id").flatMap { UInt64($0) } ?? 0),
            user: AccountName(status["account"]?.member("acct") ?? ""), topic: PostTopic(status.member("topic") ?? ""),
            // Older servers send the text only as HTML, followed by the topic.
            message: status.member("message") ?? Self.plain(status.member("content") ?? ""))
        time =
            status.member("created_at").flatMap(WallTime.init(written:)) ?? WallTime(milliseconds: post.id.milliseconds)
        warning = status.member("spoiler_text") ?? ""
        audience = Audience(status.member("visibility").flatMap(Visibility.init) ?? .public).keptOnSite(
            if: status["local_only"]?.isTrue == true)
        if post.topic.isGroup { group = status["group"] }
    }

    /// Prints one page of a list.
    static func show(_ posts: [PostText], hasOlder: Bool, _ warnings: WarningOptions, asJSON json: Bool) {
        if json { return Terminal.json(["posts": .array(posts.map(\.json)), "more": .bool(hasOlder)]) }
        if posts.isEmpty { return Terminal.line("no posts") }
        for post in posts { post.show(warnings) }
        if hasOlder, let last = posts.last { Terminal.line("older: --before \(last.post.id)") }
    }

    func show(_ warnings: WarningOptions, indent: String = "") {
        let visibility = audience.visibility
        let limits =
            (visibility == .public ? "" : "  \(visibility.rawValue)") + (audience.isMembersOnly ? "  members only" : "")
        let place = group?.member("title").map { $0.isEmpty ? "a former group" : "the group \($0.harmless())" }
        let head = "\(Self.text(time))  \(post.user) in \(place ?? post.topic.text)  (\(post.id))"
        Terminal.line(indent + head + (place == nil ? limits : ""))
        if !warning.isEmpty {
            show("Content warning: \(warning)\(warnings.open ? "" : " (--open shows the text)")", indent)
        }
        if warning.isEmpty || warnings.open { show(post.message, indent) }
        Terminal.line()
    }

    /// Indents every line, so that no line can look like the head of another post.
    private func show(_ text: String, _ indent: String) {
        for line in text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline) {
            Terminal.line("\(indent)    \(line)")
        }
    }

    var json: JSON {
        let members: JSON = [
            "id": .string(post.id.description), "time": .string(Self.text(time)), "user": .name(post.user),
            "topic": .string(post.topic.text), "message": .string(post.message), "warning": .string(warning),
            "visibility": .string(audience.visibility.rawValue), "local_only": .bool(audience.isMembersOnly),
        ]
        return group.map { members.adding(["group": $0]) } ?? members
    }

    static func text(_ time: WallTime) -> String {
        Date(timeIntervalSince1970: Double(time.milliseconds) / 1_000).formatted(.iso8601)
    }

    /// Converts our own HTML to text. It contains only paragraphs, line breaks and links.
    private static func plain(_ html: String) -> String {
        var text = html.replacing("</p><p>", with: "\n\n").replacing("<br />", with: "\n")
        text = text.replacing(#/<[^>]*>/#, with: "")
        for (entity, sign) in [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&#39;", "'"), ("&amp;", "&")] {
            text = text.replacing(entity, with: sign)
        }
        return text
    }
}
