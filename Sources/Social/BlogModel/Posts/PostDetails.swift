import BlogText
import Federation
import Localization
import TupleSpace

/// The details of a post, besides its message and its audience.
package struct PostDetails: Hashable, Sendable {
    /// The content warning. Readers see it first, and open the message on request.
    package var warning = ""
    package var isSensitive = false
    /// An ISO 639 code.
    package var language: String?
    package var attachments: [AttachedPicture] = []
    package var question: PostQuestion?
    @Boxed package var news: EventNews?
    /// The application that sent the post; nil if unknown.
    package var application: String?

    package var isMarkdown = false
    /// The people who may reply, besides those whom the post mentions; nil for everybody.
    package var replyRule: InteractionRule?
    /// The same for quotes of a remote post; nil if it does not say. Local posts have a `Fact.quotePolicy`.
    package var quoteRule: InteractionRule?
    /// The people who may boost a remote post; nil for everybody.
    package var boostRule: InteractionRule?
    /// Whether this local post shows the remote post that it quotes only once its author has approved.
    package var needsQuoteApproval = false
    /// Proves that the parent's rule allowed this reply when it was written. It then stays if its author unfollows.
    package var replySeal: UInt64?
    /// When a stored remote post got its first `quoteRule`. Older quotes stay.
    package var quoteRuleSince: WallTime?
    @Boxed package var remote: RemoteContent?
    /// An event of another instance. It takes no answers, and its zone may be only an offset, such as `UTC-8`.
    @Boxed package var remoteEvent: EventPlan?

    /// The people who may reply. Mentioned people always may.
    package var replyPolicy: QuotePolicy {
        get { replyRule?.automatic ?? .everybody }
        set { replyRule = newValue == .everybody ? nil : newValue.rule }
    }

    package init() {}

    /// - Parameter isRemote: whether a server wrote the map for a remote post. The programs of local users could forge its further entries.
    /// - Parameter mayBeEvent: false if a program may have written the map. It could turn a secret poll into an event while people vote.
    /// - Parameter isDraft: whether the details are checked again before they are published.
    package init(_ entries: [Value.MapEntry], isRemote: Bool = false, mayBeEvent: Bool = false, isDraft: Bool = false) {
        isMarkdown = entries["format"]?.text == "markdown"
        needsQuoteApproval = entries["asks"] == .bool(true)
        replyRule = entries["replies"]?.text.flatMap(InteractionRule.init(text:))
        replySeal = entries["seal"]?.unsigned
        if isRemote {
            quoteRuleSince = entries["ruled"]?.time
            quoteRule = entries["quotes"]?.text.flatMap(InteractionRule.init(text:))
            boostRule = entries["boosters"]?.text.flatMap(InteractionRule.init(text:))
            remote = RemoteContent(entries)
            remoteEvent = entries["remote event"]?.entries.flatMap { EventPlan($0) }
        }
        warning = entries["warning"]?.text ?? ""
        isSensitive = entries["sensitive"] == .bool(true)
        language = entries["language"]?.text
        if case .list(let list)? = entries["images"] {
            attachments = list.compactMap { $0.entries.flatMap(AttachedPicture.init) }
        }
        question = entries["poll"]?.entries
            .flatMap { Poll($0, isRemote: isRemote, hasClubLimits: mayBeEvent || isDraft) }.map { .poll($0) }
        if mayBeEvent, let plan = entries["event"]?.entries { question = EventPlan(plan).map { .event($0) } }
        if mayBeEvent { news = entries["news"]?.entries.flatMap { EventNews($0) } }
        // Long names are ignored: any program may write such a map, and every reader receives the name.
        application = entries["application"]?.text.flatMap { $0.utf8.count <= 800 ? $0 : nil }
    }

    package var withoutQuestion: PostDetails {
        var details = self
        details.question = nil
        return details
    }

    /// - Parameter image: one of the post's attachments. Otherwise, nothing changes.
    package mutating func describe(_ image: TupleID, _ description: String) {
        for index in attachments.indices where attachments[index].id == image {
            attachments[index].description = description
        }
    }

    /// Checks the sizes of a local post's warning, language and pictures.
    package func checkLimits(pictures: Int = BlogLimits.picturesPerPost) throws(BlogError) {
        guard warning.utf8.count <= PostRules.messageBytes, warning.count <= BlogLimits.warningLength else {
            throw BlogError(.invalid, "A warning has at most \(BlogLimits.warningLength) characters.")
        }
        guard language?.utf8.count ?? 0 <= BlogLimits.languageBytes else {
            throw BlogError(
                .invalid, "A language is a code such as en, with at most \(BlogLimits.languageBytes) bytes.")
        }
        guard attachments.count <= pictures else {
            throw BlogError(.invalid, "A post has at most \(pictures) pictures; this one has \(attachments.count).")
        }
        let bytes = BlogLimits.pictureDescriptionLength * BlogLimits.bytesPerCharacter
        guard attachments.allSatisfy({ $0.description.utf8.count <= bytes }) else {
            throw BlogError(.invalid, "A description has at most \(bytes) bytes.")
        }
        guard attachments.allSatisfy({ $0.description.count <= BlogLimits.pictureDescriptionLength }) else {
            throw BlogError(.invalid, "A description has at most \(BlogLimits.pictureDescriptionLength) characters.")
        }
        let total = BlogLimits.descriptionBytesPerPost
        guard attachments.reduce(0, { $0 + $1.description.utf8.count }) <= total else {
            throw BlogError(.invalid, "The descriptions of a post have at most \(total) bytes together.")
        }
    }

    package static func check(language: String) throws(BlogError) {
        guard (1...16).contains(language.utf8.count), language.allSatisfy({ $0.isLetter || $0 == "-" }) else {
            throw BlogError(.invalid, "A language is a short code such as en.")
        }
    }

    package var value: Value { commonValue.adding(remote?.entries ?? []) }

    private var commonValue: Value {
        .map([
            "format": isMarkdown ? .string("markdown") : nil, "asks": needsQuoteApproval ? .bool(true) : nil,
            "seal": replySeal.map { .unsigned($0) }, "ruled": quoteRuleSince.map { .time($0) },
            "replies": replyRule.map { .string($0.text) }, "quotes": quoteRule.map { .string($0.text) },
            "warning": warning.isEmpty ? nil : .string(warning), "sensitive": isSensitive ? .bool(true) : nil,
            "language": language.map { .string($0) },
            "images": attachments.isEmpty ? nil : .list(attachments.map(\.value)),
            "poll": poll?.value, "event": event?.value, "news": news?.value, "remote event": remoteEvent?.value,
            "application": application.map { .string($0) },
            "boosters": boostRule.map { .string($0.text) },
        ])
    }
}
