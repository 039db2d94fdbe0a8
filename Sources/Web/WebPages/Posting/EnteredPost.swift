import HTTPServer
import Microblog
import MicroblogHTTP
import Sodium
import TupleSpace

/// The content of a post form that was sent.
struct EnteredPost: Sendable {
    /// The most posts that one form makes.
    static let threadLength = 10

    /// A later post of a thread.
    struct Part: Sendable {
        /// The end of the names of its fields for files.
        let suffix: String
        var text: String
        var pictures: [EnteredPicture] = []
        var descriptions: [Int: String]
        /// The reasons why files were refused, by the numbers of their fields.
        var refusals: [Int: String] = [:]

        /// Nil if the form has neither a text nor a file for this post.
        fileprivate init?(_ number: Int, _ form: Parameters) {
            let suffix = "-\(number)"
            self.suffix = suffix
            text = PostRules.plain(message: form["part\(number)"] ?? "")
            descriptions = FormAttachments.descriptions(form, suffix: suffix)
            let hasFile =
                form["media\(suffix)"] != nil
                || form.uploads.contains { $0.key.hasSuffix(suffix) && !$0.value.fileName.isEmpty }
            guard hasFile || !text.allSatisfy(\.isWhitespace) else { return nil }
        }
    }

    let origin: RequestOrigin
    var key: String
    var back: String
    var user: String
    var topic: String
    var message: String
    var parts: [Part]
    /// The number of earlier posts of the same form.
    private(set) var place = 0
    /// The post that it replies to, if any.
    var inReplyTo: TupleID?
    var warning: String
    var choice: Audience
    /// The option that the author chose for the audience.
    let option: String
    /// The group that this option names.
    let group: GroupID?
    /// Nil for the forms of earlier releases.
    let shownReaders: ShownReaders?
    /// Nil if the form does not say it, as in earlier versions.
    var language: String?
    /// The id of the post that it quotes, if any.
    var quotes: TupleID?
    /// The same post, if the user may quote it.
    var quoted: Status?
    var quotePolicy: QuotePolicy
    var replyPolicy: QuotePolicy
    var isMarkdown: Bool
    /// The field with the recipients of a private message; nil for other posts.
    var to: String?
    /// The recipients who have an account.
    var recipients: [AccountName] = []
    var pictures: [EnteredPicture] = []
    /// The descriptions of pictures that the server does not have, by the numbers of their fields.
    var descriptions: [Int: String]
    /// The reasons why files were refused, by the numbers of their fields.
    var refusals: [Int: String] = [:]
    var poll: PollDraft
    var schedule: EnteredTime

    /// If the form does not say who can read the post, as in earlier versions, the author's default applies.
    init(_ form: Parameters, _ viewer: Viewer, sentTo origin: RequestOrigin) {
        self.origin = origin
        func value(_ name: String) -> String { form[name] ?? "" }
        (key, back, to) = (value("key"), value("back"), form["to"])
        (user, topic, warning) = (
            Self.trimmed(value("user")), Self.trimmed(value("topic")), Self.trimmed(value("warning"))
        )
        message = PostRules.plain(message: value("message"))
        parts = (2...Self.threadLength).compactMap { Part($0, form) }
        inReplyTo = TupleID(value("answers"))
        let chosen = value("visibility")
        group = GroupOption.id(of: chosen)
        var audience = AudienceChoice(value: chosen) ?? AudienceChoice(of: viewer)
        // A post for a group whose id is damaged must not get the default readers.
        if GroupOption.isGroup(chosen) {
            audience = group == nil ? AudienceChoice(.people()) : .init(usual: .public, viewer)
        }
        option = audience.value
        shownReaders = form["readers"].map(ShownReaders.init)
        choice = audience.audience
        if choice.visibility == .public, value("unlisted") == "yes" { choice.visibility = .unlisted }
        language = value("language").isEmpty ? nil : value("language")
        quotes = TupleID(value("quote"))
        quotePolicy = QuotePolicy(rawValue: value("quotable")) ?? viewer.quotePolicy
        replyPolicy = QuotePolicy(rawValue: value("replies")) ?? .everybody
        isMarkdown = value("markdown") == "yes"
        (descriptions, poll) = (FormAttachments.descriptions(form), PollDraft(form))
        schedule = EnteredTime(time: value("time"), zone: value("zone"))
    }

    private static func trimmed(_ text: String) -> String {
        String(text.drop(while: \.isWhitespace).reversed().drop(while: \.isWhitespace).reversed())
    }

    var audience: AudienceChoice { AudienceChoice(choice) }

    /// The topic that the user typed, or else the one that the message names.
    var usedTopic: String { topic.isEmpty ? Post.defaultTopic(of: message) : topic }

    /// The message with the names of the recipients, as apps write them, too.
    var text: String {
        // Pages leave out each name once. One with which the author addresses one of several people must stay.
        guard recipients.count > 1, message.hasPrefix("@") else {
            return Self.mentioning(recipients, in: message, isMarkdown: isMarkdown)
        }
        return Self.mentioning(recipients, in: "", isMarkdown: isMarkdown) + message
    }

    /// Whether a video or sound is still being converted.
    var isProcessing: Bool { pictures.contains(where: \.isProcessing) }

    /// Puts the names that a text lacks before it.
    static func mentioning(_ people: [AccountName], in text: String, isMarkdown: Bool) -> String {
        guard !people.isEmpty else { return text }
        var details = PostDetails()
        details.isMarkdown = isMarkdown
        var named = Set(details.parts(of: text).compactMap(\.accountName).map(\.key))
        return people.filter { named.insert($0.key).inserted }.map { "@\($0) " }.joined() + text
    }

    /// The rest of the thread, as a form that replies to this post. Its key follows from this one's, so each part is posted once, whether the
    /// whole form is sent again or only the rest.
    func rest(after id: TupleID) -> EnteredPost? {
        guard !parts.isEmpty else { return nil }
        var rest = self
        let part = rest.parts.removeFirst()
        rest.message = part.text
        rest.inReplyTo = id
        rest.place = place + 1
        rest.quotes = nil
        rest.quoted = nil
        rest.pictures = part.pictures
        rest.descriptions = part.descriptions
        rest.poll = PollDraft()
        if FormKey.isValid(key) { rest.key = Asset.digest(of: Array(key.utf8)) }
        return rest
    }

    var idempotencyKey: IdempotencyKey? {
        guard FormKey.isValid(key) else { return nil }
        var fields = [user, topic, message, inReplyTo?.description ?? "", warning]
        fields.append(choice.visibility == .public ? "" : choice.visibility.rawValue)
        // Most posts have none of the following. Servers of all versions compute the same digest for them.
        if let quoted { fields.append("quote \(quoted.original.id)") }
        fields += poll.fields
        if choice.isMembersOnly { fields.append("members") }
        if let group { fields.append("group \(group.text)") }
        if let to { fields.append(to) }
        if schedule.isSet { fields.append("at \(schedule.text)") }
        if isProcessing { fields.append("processing") }
        var hash = SHA256()
        // Hash the length before each field, so that two different forms never give the same text.
        for field in fields { hash.update(Array("\(field.utf8.count):\(field)".utf8)) }
        // Hash the pictures' content, because a picture that is sent again gets another id.
        for picture in pictures {
            let description = picture.image.description
            hash.update(picture.digest + Array("\(description.utf8.count):\(description)".utf8))
        }
        return IdempotencyKey(key: "web-\(key)", digest: hash.finalize())
    }
}
