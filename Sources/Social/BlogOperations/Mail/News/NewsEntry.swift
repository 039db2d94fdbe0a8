import BlogModel
import BlogStore
import BlogText
import Localization
import TupleSpace
import WebBasics

/// One notification in the words of a mail.
struct NewsEntry {
    private static let headlineLength = 70

    /// The entries of one section share a link.
    var section: String
    var sectionPath: String?
    /// The group's title; empty for all members, and outside of groups.
    var group = ""
    /// The news in one line.
    var headline: String
    var lines: [String]
    /// The author of an event.
    var author = ""
    var path: String
    /// The page where the recipient answers an event.
    var answerPath: String?
    /// Whether the mail links to this entry, even if its section has later ones.
    var needsLink = false

    /// An entry that tells only its kind, or has no author.
    init(_ headline: String, _ text: String, path: String) {
        (section, self.headline, lines, self.path) = (headline, headline, Letterhead.lines(of: text), path)
    }

    /// A private message, by its sender alone. Mail providers keep copies, and the site's mailbox may have several readers.
    /// - Parameter news: the kind of news, if the message is an event.
    init(messageFrom sender: Account, news: String? = nil, path: String, _ say: Language) {
        let (name, label) = ("@\(sender.name)", Self.label(of: sender))
        let kind = say("Message from \(name)")
        let lines: [String?] = [say("Message from \(label)"), news]
        self.init(kind, lines.compactMap { $0 }.joined(separator: "\n"), path: path)
        (section, needsLink) = (news == nil ? kind : path, true)
    }

    /// A post that is neither an event nor a private message.
    init(post status: Status, isMention: Bool, _ say: Language) {
        let (id, account, post) = status.withoutRecipients.original
        let text = Self.words(of: post, say)
        let line = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        let (start, name) = (line.clipped(to: Self.headlineLength), "@\(account.name)")
        let beginning = start == line ? line : start.trimmed + "…"
        self.init(beginning, "\(Self.label(of: account)): \(text)", path: "/posts/\(id)")
        group = Self.title(of: post)
        section = post.group.map { "group \($0.id.text)" } ?? name
        if !isMention { sectionPath = post.group.map { "/groups/" + PercentCoding.encode($0.id.text) } }
        if isMention {
            let kind = say("\(name) mentions you")
            (section, headline) = ("\(section) \(kind)", "\(kind): \(beginning)")
        }
    }

    /// An event, its reminder, or its news.
    /// - Parameter plan: the event as it is now; nil for a cancellation, and for news of later dates.
    init(
        event status: Status, _ plan: EventPlan?, _ news: EventNews?, isReminder: Bool, isAnswered: Bool,
        _ say: Language
    ) {
        let (id, account, post) = status.original
        // A content warning replaces the text and the place.
        let isHidden = !post.details.warning.isEmpty
        let place = plan.flatMap { isHidden || $0.occasion.place.isEmpty ? nil : "📍 \($0.occasion.place)" }
        let times = plan.map { "📅 \(Self.times(of: $0.occasion, say)) (\($0.occasion.zone))" }
        var (headline, lines) = ("", [String?]())
        if let news, plan == nil {
            (headline, lines) = (news.headline(say), [news.text(say)])
        } else if let news {
            headline = news.headline(say)
            let (oldTime, oldPlace) = Self.differences(of: news.former, from: plan?.occasion, say)
            let old = [oldTime, isHidden ? nil : oldPlace].compactMap { $0 }.joined(separator: ", ")
            let before = old.isEmpty ? nil : say("Before: \(old)")
            // The headline has the time, so a new place must follow at once.
            lines =
                [headline] + (oldTime == nil && news.former != nil ? [place, before, times] : [before, times, place])
            if news.change.asksAgain { lines.append(say("Please answer again.")) }
            lines += news.furtherParagraphs(say).flatMap { ["", $0] }
        } else {
            let (title, words) = (post.details.eventTitle(in: post.shownText), Self.words(of: post, say))
            let rest = (words.prefix { !$0.isNewline } == title ? String(words.dropFirst(title.count)) : words).trimmed
            let dated = [title, plan?.start.words(say) ?? ""].filter { !$0.isEmpty }.joined(separator: ", ")
            headline = isReminder ? say("Reminder: \(dated)") : dated
            lines = [
                isReminder ? say("Reminder: \(title)") : title, times,
                !isReminder && plan?.repeats == true ? "🔁 " + say("Every week") : nil, place,
                isReminder && !isAnswered ? say("You have not answered yet.") : nil, rest.isEmpty ? nil : "\n" + rest,
            ]
        }
        self.init(headline, lines.compactMap { $0 }.joined(separator: "\n"), path: "/posts/\(id)")
        (section, group, author) = ("event \(id)", Self.title(of: post), Self.label(of: account))
    }

    /// A subject that tells nothing of the post.
    static func subject(isCancellation: Bool) -> Phrase {
        isCancellation ? Phrase("An event was cancelled") : Phrase("There is news for you")
    }

    static func subject(of change: EventNews.Change) -> Phrase {
        switch change {
        case .cancelled: subject(isCancellation: true)
        case .moved, .postponed: Phrase("An event was moved")
        case .reinstated, .rescheduled: Phrase("An event is no longer cancelled")
        case .laterDates: Phrase("Dates of an event have changed")
        }
    }

    private static func title(of post: PostContent) -> String {
        post.group.flatMap { $0.id == .everybody ? nil : $0.title } ?? ""
    }

    /// Anybody can choose any display name, so the handle is always there.
    private static func label(of account: Account) -> String {
        let name = (account.displayName ?? "").split(whereSeparator: \.isWhitespace).joined(separator: " ")
        return name.isEmpty ? "@\(account.name)" : "\(name) (@\(account.name))"
    }

    private static func differences(of former: Occasion?, from present: Occasion?, _ say: Language) -> (
        time: String?, place: String?
    ) {
        guard let former, let present else { return (nil, nil) }
        let isSameTime = (former.start, former.end, former.zone) == (present.start, present.end, present.zone)
        return (
            isSameTime ? nil : times(of: former, say),
            former.place == present.place || former.place.isEmpty ? nil : former.place
        )
    }

    private static func times(of occasion: Occasion, _ say: Language) -> String {
        let end = occasion.end.map { $0.local.dayNumber == occasion.start.local.dayNumber ? $0.clock : $0.words(say) }
        return [occasion.start.words(say), end].compactMap { $0 }.joined(separator: " – ")
    }

    /// Markdown stays as it was typed, because its links would lose their addresses.
    private static func words(of post: PostContent, _ say: Language) -> String {
        let details = post.details
        guard details.warning.isEmpty else { return say("Content warning: \(post.shownWarning)") }
        let text = details.poll == nil ? post.shownText : details.message(post.shownText)
        // An album is one line.
        let photos = details.attachments.count { $0.kind == .image }
        let album = photos > BlogLimits.picturesPerPost ? ["🖼 " + say("\(photos) pictures")] : []
        let files = details.attachments.filter { album.isEmpty || $0.kind != .image }.map { file in
            let kind =
                switch file.kind {
                case .image: "🖼 " + say("Photo")
                case .video, .gifv: "🎞 " + say("Video")
                case .audio: "🔊 " + say("Audio")
                case .pdf, .unknown: file.label?.line ?? "\(FileLabel.sign) " + say("File")
                }
            return file.description.isEmpty ? kind : "\(kind): \(file.description.clipped(to: 200))"
        }
        return ([text].filter { !$0.isEmpty } + album + files).joined(separator: "\n")
    }
}
