import BlogText
import Federation
import RichText

/// How much of the stored posts one response has. The sizes of lists are estimates of their HTML or JSON: see `Status.renderedBytes`.
package enum ResponseLimits {
    /// A larger response waits for its turn.
    package static let smallBytes = 512 << 10
    /// The long posts of one list. Further ones are shortened, so that they push out nobody else's posts.
    package static let longPostsBytes = 8 << 20
    /// A post is long beyond this size.
    package static let shortPostBytes = 8 << 10
    /// A whole thread for an app.
    package static let threadBytes = 16 << 20
    /// The earlier versions of a post.
    package static let historyBytes = 2 << 20
    /// The posts that are read at once.
    package static let batch = 50

    // No page, app or remote instance can store longer texts than these.
    package static let messageBytes = 64 << 10
    package static let nameBytes = 1_000
    static let titleBytes = 8_000
    static let languageBytes = 64
    static let descriptionBytes = 40_000
    /// The part of each text that a shortened post keeps.
    package static let excerptBytes = 500

    /// Estimates a text with its markup. Apps get it twice, and links three times.
    package static func renderedBytes(of text: String) -> Int {
        var text = text
        let weights = weights
        return text.withUTF8 { $0.reduce(0) { $0 + weights[Int($1)] } }
    }

    private static let weights: [Int] = (0...UInt8.max).map { byte in
        switch Unicode.Scalar(byte) {
        case "#", "@": 200
        case ":": 100
        case ..<" ", "\"", "'", "&", "<", ">": 14
        default: 3
        }
    }
}

// MARK: - Sizes

extension Status {
    /// An estimate of the post's size in a response, with its author and the post that it boosts or quotes.
    package var renderedBytes: Int {
        switch content {
        case .post(let post): account.renderedBytes + post.renderedBytes + (post.quote?.status?.renderedBytes ?? 0)
        case .boost(let status): account.renderedBytes + 2 * status.renderedBytes
        }
    }
}

extension Account {
    package var renderedBytes: Int {
        profile.fields.reduce(500 + profile.displayName.utf8.count + ResponseLimits.renderedBytes(of: profile.note)) {
            $0 + $1.name.utf8.count + ResponseLimits.renderedBytes(of: $1.value)
        }
    }
}

extension PostContent {
    /// An estimate of the size in a response, without the author and a quoted post.
    package var renderedBytes: Int {
        let preview = card.map { $0.page.utf8.count + $0.title.utf8.count + $0.description.utf8.count } ?? 0
        let matches = filters.reduce(0) {
            $1.words.reduce($0 + 200 + $1.filter.title.utf8.count) { $0 + $1.utf8.count }
        }
        return details.renderedBytes(with: message) + matches + 3 * topic.text.utf8.count + preview + 300
            * (mentioned.count + emoji.count)
    }
}

extension PostDetails {
    /// The memory of all texts.
    package var textBytes: Int {
        var bytes = warning.utf8.count + (language?.utf8.count ?? 0) + (application?.utf8.count ?? 0)
        for image in attachments { bytes += 200 + image.description.utf8.count + (image.remote?.url.utf8.count ?? 0) }
        for option in question?.options ?? [] { bytes += option.utf8.count }
        for span in remote?.spans ?? [] { bytes += 40 + span.target.utf8.count }
        return bytes
    }

    package func renderedBytes(with message: String) -> Int {
        1_000 + ResponseLimits.renderedBytes(of: message) + 3 * textBytes
    }
}

// MARK: - Shortening

extension String {
    /// Cuts a longer text between two characters, and ends it with `…`.
    /// - Returns: whether it was longer.
    @discardableResult
    package mutating func shorten(toBytes limit: Int) -> Bool {
        guard utf8.count > limit else { return false }
        self = FormattedText(self).shortened(toBytes: limit).text
        return true
    }
}

extension PostDetails {
    private static let attachmentLimit = max(FederationLimits.attachments, BlogLimits.picturesPerClubPost)

    /// Whether a program has stored a field that no post can have. Earlier releases did not check them all.
    package var hasOversizedField: Bool {
        language?.utf8.count ?? 0 > ResponseLimits.languageBytes || warning.utf8.count > PostRules.messageBytes
            || attachments.count > Self.attachmentLimit
            || attachments.contains { $0.description.utf8.count > ResponseLimits.descriptionBytes }
    }

    /// Keeps the beginning of each text. A warning still hides the post, and all rules stay.
    package mutating func shorten() {
        if language?.utf8.count ?? 0 > ResponseLimits.languageBytes { language = nil }
        warning.shorten(toBytes: ResponseLimits.excerptBytes)
        attachments = Array(attachments.prefix(Self.attachmentLimit))
        for place in attachments.indices {
            attachments[place].description.shorten(toBytes: ResponseLimits.excerptBytes)
        }
    }
}

extension PostContent {
    package mutating func shortenDetails() {
        details.shorten()
        attachments = Array(attachments.prefix(details.attachments.count))
        for place in attachments.indices {
            attachments[place].image.description.shorten(toBytes: ResponseLimits.excerptBytes)
        }
    }

    /// Keeps the beginning of each text, also of a quoted post.
    package mutating func shorten() {
        shortenDetails()
        if message.shorten(toBytes: ResponseLimits.excerptBytes) {
            isShortened = true
            details.remote?.spans = []
        }
        for place in filters.indices {
            filters[place].filter.title.shorten(toBytes: ResponseLimits.excerptBytes)
            filters[place].words = Array(filters[place].words.prefix(1))
        }
        let quoted = quote?.status?.changed { $0.shorten() }
        quote?.status = quoted
    }
}

extension [ScheduledPost] {
    /// The list as it is shown: long posts beyond the limit, and oversized fields, are shortened.
    package var withinResponseLimits: [ScheduledPost] {
        var bytes = 0
        return map { post in
            var post = post
            if post.draft.details.hasOversizedField { post.draft.details.shorten() }
            if bytes <= ResponseLimits.longPostsBytes {
                bytes += post.draft.details.renderedBytes(with: post.draft.message)
            }
            guard bytes > ResponseLimits.longPostsBytes else { return post }
            post.draft.message.shorten(toBytes: ResponseLimits.excerptBytes)
            post.draft.details.shorten()
            return post
        }
    }
}
