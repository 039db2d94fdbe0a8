import HTMLTemplates
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import Pictures
import TupleSpace

package struct PostFormView: Encodable, Sendable {
    /// The people to whom a private message goes.
    struct Recipients: Encodable, Sendable {
        /// Their user names, separated by spaces.
        var names: String
        /// Whether the user cannot change them.
        var isFixed: Bool
    }

    /// A later post of a thread.
    struct Part: Encodable, Sendable {
        var number: Int
        var text: String
        var stored: [PictureView]
        /// Whether the one field for a further file is shown. The page's script adds more.
        var hasRoom: Bool
        /// The description that the user typed before, for a file that was refused.
        var description: String
        var refusal: String?

        static func all(_ entered: [EnteredPost.Part]) -> [Part] {
            (2...EnteredPost.threadLength).map { number in
                let part = entered.dropFirst(number - 2).first
                let stored = part?.pictures.map(\.view) ?? []
                return Part(
                    number: number, text: part?.text ?? "", stored: stored,
                    hasRoom: stored.count < BlogLimits.picturesPerClubPost,
                    description: part?.descriptions.min { $0.key < $1.key }?.value ?? "",
                    refusal: part?.refusals.min { $0.key < $1.key }?.value)
            }
        }
    }

    /// The end of all element ids. Each further form on a page needs its own.
    var suffix = ""
    var key: String
    var back: String
    var user = ""
    var topic = ""
    /// The id of the post that this one replies to.
    var inReplyTo: String?
    /// The id of the post that the form changes; nil for a new post.
    var edited: String?
    /// Nil if the post is no private message.
    var recipients: Recipients?
    var message = ""
    /// The question above the form.
    var question: String
    /// A notice that the user should see before they write.
    var notice: String?
    /// The avatar of the signed-in user.
    var avatarURL: String?
    /// Whether all fields are visible at once. Otherwise, only the text field is, until the user writes.
    var isOpen = false
    /// Whether people can write at once when the page opens.
    var isFocused = false
    var problemsTitle = ""
    var problems: [String] = []
    var hasProblems = false
    /// The address for signing in, if the user was signed out in the meantime.
    var signIn: String?
    var userProblem = false
    var topicProblem = false
    var messageProblem = false
    var warning = ""
    var audiences: [AudienceChoice.Option]
    /// The groups among which the author can choose. A choice takes the place of the topic.
    private(set) var groups: [GroupOption] = []
    private(set) var hasGroups = false
    /// Whether the topic is a group's id, which the author neither sees nor changes.
    private(set) var isInGroup = false
    /// See `FormReaders`. Nil if the site has no accounts.
    private(set) var readers: ReadersView?
    /// The options of the post's language.
    var languages: HTML = ""
    /// The post that this one quotes.
    var quoted: QuotedView?
    var quotePolicies: [Choice]
    /// Pictures that came with the form when it was sent before.
    var pictures: [PictureView] = []
    /// The fields for further pictures.
    var pictureFields = PictureField.all(describedBy: [:])
    // Whether the rarely used parts of the form are open.
    var hasPictures = false
    var hasWarning = false
    var hasParts = false
    var hasTime = false
    var parts = Part.all([])
    var time = ""
    /// The options of the time zone.
    var zones = EnteredTime().zoneOptions
    var hasQuotePolicy = true
    /// Whether the form has the rest of a thread whose beginning is posted.
    var isRest = false
    var poll: PollFormView
    let attachmentTypes: String
    let takesVideo: Bool
    let videoBytes = VideoLimits.bytes
    let videoLimit = "\(VideoLimits.bytes >> 20) MB"
    let attachmentLimit = BlogLimits.picturesPerClubPost
    let descriptionLimit = BlogLimits.pictureDescriptionLength
    let pictureFormats: String
    let pictureBytes = PictureFile.byteLimit
    let pictureLimit = "\(PictureFile.byteLimit >> 20) MB"
    let pdfMegabytes = PDFFiles.byteLimit >> 20
    var topicNames: [String] = []
    /// Whether anybody on another instance can follow the author without approval.
    private(set) var hasOpenFollowers: Bool
    /// Whether the form says that direct posts can go to other instances.
    var sendsDirectPosts: Bool
    var messageLimit: Int
    let warningLimit = BlogLimits.warningLength
    var isMarkdown = false
    var replyPolicies: [Choice]

    /// Whether the form asks for the author's name.
    var asksForName = true

    /// An empty form. Its key makes it a single post, however often it is sent.
    init(back: String, viewer: Viewer) {
        question = viewer.say("What’s on your mind?")
        poll = PollFormView(PollDraft(), viewer.say)
        avatarURL = viewer.user.map { Avatar.url(of: $0.account) }
        let types = viewer.attachmentTypes
        attachmentTypes = types + ",application/pdf"
        pictureFormats = viewer.pictureFormats
        takesVideo = types != viewer.pictureTypes
        hasOpenFollowers =
            viewer.isFederated && viewer.user != nil && viewer.access == .open && !viewer.approvesFollowers
        sendsDirectPosts = viewer.isFederated && viewer.user != nil
        messageLimit = viewer.postLength
        replyPolicies = QuotePolicy.everybody.replyChoices(viewer.say)
        asksForName = viewer.choosesName
        user = viewer.user?.name.text ?? ""
        key = FormKey.random()
        self.back = back
        audiences = AudienceChoice(of: viewer).choices(viewer)
        languages = PostLanguage.options(chosen: viewer.writtenLanguage ?? viewer.say.code)
        quotePolicies = QuotePolicy.choices(chosen: viewer.quotePolicy, viewer.say)
    }

    /// The form with everything that its author has entered.
    init(_ entered: EnteredPost, _ viewer: Viewer) {
        self.init(back: WayBack.own(entered.back), viewer: viewer)
        user = entered.user
        topic = entered.topic
        message = entered.message
        inReplyTo = entered.inReplyTo?.description
        warning = entered.warning
        audiences = entered.audience.choices(viewer)
        offer(entered.group.map { [GroupOption(chosen: $0, viewer.say)] } ?? [])
        // An author who was signed out gets no new readers. The earlier ones still hold.
        readers = entered.shownReaders.map { ReadersView(shown: $0.text) }
        if let to = entered.to {
            recipients = .init(names: to, isFixed: entered.inReplyTo != nil)
            question = viewer.say("Write a message")
        }
        if let language = entered.language { languages = PostLanguage.options(chosen: language) }
        quoted = entered.quotes.map { QuotedView(id: $0.description, html: "") }
        replyPolicies = entered.replyPolicy.replyChoices(viewer.say)
        isMarkdown = entered.isMarkdown
        quotePolicies = QuotePolicy.choices(chosen: entered.quotePolicy, viewer.say)
        poll = PollFormView(entered.poll, viewer.say)
        pictures = entered.pictures.map(\.view)
        parts = Part.all(entered.parts)
        hasParts = !entered.parts.isEmpty
        (time, zones, hasTime) = (entered.schedule.time, entered.schedule.zoneOptions, entered.schedule.isSet)
        isRest = entered.place > 0
        pictureFields = PictureField.all(
            describedBy: entered.descriptions, refusals: entered.refusals, besides: entered.pictures.count)
        hasWarning = !warning.isEmpty
        hasPictures = !entered.descriptions.isEmpty
    }

    /// Whether the post has no place yet, so that it can go to any of the author's groups.
    var canChooseGroup: Bool {
        topic.isEmpty && inReplyTo == nil && quoted == nil && edited == nil && recipients == nil
    }

    var chosenGroup: GroupOption? { groups.first(where: \.isChosen) }

    /// Sets the groups in the menu of audiences. Call this after the topic and the other audiences are set.
    mutating func offer(_ groups: [GroupOption]) {
        self.groups = groups
        hasGroups = !groups.isEmpty
        isInGroup = PostTopic(topic).isGroup
        if isInGroup { hasOpenFollowers = false }
        guard chosenGroup != nil else { return }
        for index in audiences.indices { audiences[index].isChosen = false }
    }

    /// Adds the readers, and names each option after them. Of the options that then mean the same, one stays visible.
    mutating func show(_ readers: ReadersView) {
        self.readers = readers
        for (index, option) in audiences.enumerated() {
            audiences[index].label = readers.lines.first { $0.option == option.value }?.label ?? option.label
        }
        for (index, option) in audiences.enumerated() {
            let equal = audiences.filter { $0.label == option.label }
            audiences[index].isHidden = (equal.first(where: \.isChosen) ?? equal.last)?.value != option.value
        }
    }

    /// If the form was refused for its readers, this names the real ones in the refusal, which has the focus.
    mutating func explainOtherReaders(_ say: Language) {
        guard let readers, problems == [say(BlogError.otherReaders)] else { return }
        problemsTitle = problems[0]
        problems = readers.lines.filter { !$0.isOther }.map(\.text)
    }
}

extension QuotePolicy {
    /// The options for who may reply, with this one chosen.
    func replyChoices(_ say: Language) -> [Choice] {
        zip(
            Self.allCases,
            [say("All its readers"), say("Followers and mentioned people"), say(Audience.people().label)]
        ).map {
            Choice(value: $0.rawValue, label: $1, isChosen: $0 == self)
        }
    }
}

extension Visibility {
    /// The options of a user's default. The site decides whether the first two are public.
    static func choices(chosen: Visibility, _ viewer: Viewer) -> [Choice] {
        allCases.filter { $0 != .private || $0 == chosen || viewer.approvesFollowers }.map {
            let label = AudienceChoice(usual: $0, viewer).label(viewer.say)
            let detail = $0 == .unlisted ? " · " + viewer.say("Unlisted") : ""
            return .init(value: $0.rawValue, label: label + detail, isChosen: $0 == chosen)
        }
    }

    /// The default visibility of a reply: the visibility of the parent post or the author's own default, whichever is
    /// narrower.
    static func ofAnswer(to post: PostContent, by viewer: Viewer) -> Visibility {
        post.visibility.narrowed(to: viewer.visibility)
    }
}

/// A picture that the server has already. It becomes part of the post, unless the user clears its checkbox.
struct PictureView: Encodable, Sendable {
    var id: String
    var url: String?
    var description: String
    /// Set for a PDF.
    var fileName: String?
}

/// A field in which people choose pictures, and one for the description of the first.
struct PictureField: Encodable, Sendable {
    var number: Int
    /// The description that the user typed before, for a picture that was refused.
    var description: String
    /// The reason why the field's file was refused.
    var refusal: String?

    /// - Parameters:
    ///   - descriptions: by the numbers of the fields in which the user typed them.
    ///   - stored: the number of pictures that the server has already. There are fewer fields then, so the descriptions move up.
    static func all(describedBy descriptions: [Int: String], refusals: [Int: String] = [:], besides stored: Int = 0)
        -> [PictureField]
    {
        let used = Set(descriptions.keys).union(refusals.keys).sorted()
        let count = max(1, BlogLimits.picturesPerPost - stored, stored == 0 ? used.last ?? 0 : used.count)
        return (1...count).map { number in
            let former = stored == 0 ? number : used.dropFirst(number - 1).first
            return PictureField(
                number: number, description: former.flatMap { descriptions[$0] } ?? "",
                refusal: former.flatMap { refusals[$0] })
        }
    }
}
