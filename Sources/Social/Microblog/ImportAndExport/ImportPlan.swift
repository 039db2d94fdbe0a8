import Localization
import TupleSpace

/// The posts of a file that an account lacks, in the form in which they are imported. Long posts are split, and descriptions replace missing
/// pictures.
struct ImportPlan {
    /// The posts of one round can be written at the same time. A reply or quote is in a later round than the post to which it refers.
    private(set) var rounds: [[AccountExport.Post]] = []
    /// The ids of posts that are here, by their ids in the file.
    var ids: [String: TupleID] = [:]
    private(set) var knownPosts = 0
    private(set) var leftOut = SkippedItems()

    var count: Int { rounds.reduce(0) { $0 + $1.count } }

    /// Imported posts are not sent to other instances, so `ClubLimits` hold for them.
    static let pictureLimit = BlogLimits.picturesPerClubPost

    private let hasPictures: Bool
    private let splitter: MessageSplitter

    /// - Parameters:
    ///   - here: the account's posts.
    ///   - clock: finds the times of these posts.
    ///   - hasPictures: whether the pictures that have a path are included.
    init(
        _ posts: [AccountExport.Post], here: [(id: TupleID, message: String)], _ clock: BlogClock = BlogClock(),
        hasPictures: Bool = false, postLength: Int = Site.postLengths.lowerBound
    ) {
        splitter = MessageSplitter(characters: postLength)
        self.hasPictures = hasPictures
        var here = KnownMessages(here, clock.corrections)
        // A post with the same text and time is the same post. Files of earlier releases have no ids, and their posts got the day's own time when
        // they were imported. For these, the same text is enough.
        var others: [(number: Int, post: AccountExport.Post)] = []
        for (number, var post) in Self.distinguished(posts).enumerated() {
            // Formatting cannot reach from one part of a thread into the next.
            if let plain = post.plainMessage, splitter.split(post.message).count > 1 {
                leftOut.add("The formatting of posts that were too long")
                (post.message, post.plainMessage, post.details.isMarkdown) = (plain, nil, false)
            }
            // The post had only pictures at the other service.
            let isEmpty = !post.pictures.isEmpty && post.message.allSatisfy(\.isWhitespace)
            let message = isEmpty ? PostRules.wordlessMessage : post.message
            if !isKnown(post, here.take(message, at: post.time)) { others.append((number, post)) }
        }
        var new: [AccountExport.Post] = []
        for (number, post) in others {
            let hasTime = post.time != nil && !post.id.isEmpty
            if !hasTime, isKnown(post, here.take(post.message)) { continue }
            if isHereWithoutPictures(post, &here) || isHereInPart(post, &here) { continue }
            if isHereWithoutFormatting(post, &here) { continue }
            if post.message == post.beginning { leftOut.add("The rest of long posts, which is not in this file") }
            for part in parts(of: post, number) {
                let known = hasTime ? here.take(part.message, at: part.time) : here.take(part.message)
                if !isKnown(part, known) { new.append(part) }
            }
        }
        groupByDepth(new)
    }

    /// A post's id is made of its text and time. So different posts that share both get times that are a millisecond apart.
    private static func distinguished(_ posts: [AccountExport.Post]) -> [AccountExport.Post] {
        var twins: [WallTime: [String: [String: UInt64]]] = [:]
        return posts.map { post in
            guard let time = post.time else { return post }
            let count = UInt64(twins[time]?[post.message]?.count ?? 0)
            let offset = twins[time]?[post.message]?[post.id] ?? count
            twins[time, default: [:]][post.message, default: [:]][post.id] = offset
            var post = post
            post.time = time + .milliseconds(offset)
            return post
        }
    }

    private mutating func isKnown(_ post: AccountExport.Post, _ id: TupleID?) -> Bool {
        guard let id else { return false }
        knownPosts += 1
        if !post.id.isEmpty { ids[post.id] = id }
        return true
    }

    private mutating func parts(of post: AccountExport.Post, _ number: Int) -> [AccountExport.Post] {
        let there = hasPictures ? post.pictures.filter { $0.path != nil } : []
        let pictures = Array(there.prefix(Self.pictureLimit))
        let others = post.pictures.filter { !hasPictures || $0.path == nil } + there.dropFirst(pictures.count)
        let words = Self.message(post.message, describing: others)
        let message = words.isEmpty && !pictures.isEmpty ? PostRules.wordlessMessage : words
        guard !message.isEmpty else {
            leftOut.add(
                post.pictures.isEmpty ? Phrase("Posts without text") : Phrase("Posts that are only pictures"))
            return []
        }
        if !others.isEmpty {
            leftOut.add("Pictures without a file: only their descriptions were imported", count: others.count)
        }
        // Each part replies to the one before it, as in a thread.
        var previous: AccountExport.Post?
        return splitter.split(message).enumerated().map { index, text in
            var part = post
            part.message = text
            part.pictures = index == 0 ? pictures : []
            if let previous {
                part.id = " \(number) \(index)"
                part.time = post.time.map { $0 + .milliseconds(index) }
                part.answers = .init(id: previous.id, user: "")
                part.quotes = nil
            } else if part.id.isEmpty {
                part.id = " \(number)"
            }
            previous = part
            return part
        }
    }

    /// Adds the descriptions of missing pictures to a post's text.
    static func message(_ message: String, describing pictures: [AccountExport.Picture]) -> String {
        let words = PostRules.plain(message: message).unicodeScalars.filter {
            !PostRules.isControl($0) || $0 == "\n" || $0 == "\t"
        }
        let hasWords = !words.allSatisfy(\.properties.isWhitespace) && String(words) != PostRules.wordlessMessage
        let descriptions = pictures.map(\.description).filter { !$0.isEmpty }
            .map { "\(PostRules.wordlessMessage) \($0)" }
        return ((hasWords ? [String(words)] : []) + descriptions).joined(separator: "\n")
    }

    /// Whether the post is here without its pictures, because the user imported a single file of the archive before.
    private mutating func isHereWithoutPictures(_ post: AccountExport.Post, _ here: inout KnownMessages) -> Bool {
        guard hasPictures, post.pictures.contains(where: { $0.path != nil }) else { return false }
        let parts = splitter.split(Self.message(post.message, describing: post.pictures))
        var before = here
        for (index, text) in parts.enumerated() {
            guard let id = before.take(text, at: post.time.map { $0 + .milliseconds(index) }) else { return false }
            if index == 0 { _ = isKnown(post, id) }
        }
        guard !parts.isEmpty else { return false }
        here = before
        leftOut.add("Pictures of posts that were already here without them")
        return true
    }

    private mutating func isHereWithoutFormatting(_ post: AccountExport.Post, _ here: inout KnownMessages) -> Bool {
        guard let plain = post.plainMessage else { return false }
        return [[], post.pictures, post.pictures.filter { $0.path == nil }].contains { pictures in
            isKnown(post, here.take(Self.message(plain, describing: pictures), at: post.time))
        }
    }

    /// Whether only the beginning of a long post is here. Single files contain no more, and earlier releases imported no more from an archive.
    private mutating func isHereInPart(_ post: AccountExport.Post, _ here: inout KnownMessages) -> Bool {
        guard let beginning = post.beginning else { return false }
        if beginning == post.message { return isKnown(post, here.take(wholeOf: beginning, at: post.time)) }
        for pictures in [[], post.pictures, post.pictures.filter { $0.path == nil }] {
            let words = Self.message(beginning, describing: pictures)
            guard isKnown(post, here.take(words, at: post.time)) else { continue }
            leftOut.add("The rest of long posts that were already here: delete those posts, and import the file again")
            return true
        }
        return false
    }

    private mutating func groupByDepth(_ posts: [AccountExport.Post]) {
        let references = Dictionary(posts.map { ($0.id, [$0.answers?.id, $0.quotes?.id].compactMap { $0 }) }) {
            first, _ in first
        }
        var depths: [String: Int] = [:]
        // The references in a file may form a cycle, so each post is visited once.
        var seen: Set<String> = []
        for post in posts {
            var chain = seen.insert(post.id).inserted ? [post.id] : []
            while let id = chain.last {
                let earlier = (references[id] ?? []).filter { references[$0] != nil }
                if let next = earlier.first(where: { seen.insert($0).inserted }) {
                    chain.append(next)
                } else {
                    let deepest = earlier.compactMap { depths[$0] }.max()
                    depths[id] = deepest.map { $0 + 1 } ?? 0
                    chain.removeLast()
                }
            }
            while rounds.count <= depths[post.id] ?? 0 { rounds.append([]) }
            rounds[depths[post.id] ?? 0].append(post)
        }
    }
}

/// The messages of an account's posts. Each one can be found only once.
private struct KnownMessages {
    /// The oldest post comes last.
    private var ids: [String: [TupleID]] = [:]
    /// The messages of each second.
    private lazy var messages = Dictionary(
        grouping: ids.flatMap { message, ids in
            ids.map { [corrections] in (second: corrections.wallTime(of: $0).seconds, message: message) }
        },
        by: \.second)

    private let corrections: ClockCorrections

    init(_ posts: [(id: TupleID, message: String)], _ corrections: ClockCorrections) {
        self.corrections = corrections
        for post in posts.reversed() { ids[Self.key(post.message), default: []].append(post.id) }
    }

    /// The message without the address of a quoted post. A file lacks the address if that post was withdrawn then, and the site may have another
    /// address by now.
    private static func key(_ message: String) -> String {
        String(QuotedAddress.divide(message).words.drop { $0 == "\n" })
    }

    mutating func take(_ message: String) -> TupleID? { ids[Self.key(PostRules.plain(message: message))]?.popLast() }

    /// Compares times by the second, because other services do not export more.
    mutating func take(_ message: String, at time: WallTime?) -> TupleID? {
        let message = Self.key(PostRules.plain(message: message))
        guard let time,
            let index = ids[message]?.lastIndex(where: { corrections.wallTime(of: $0).seconds == time.seconds })
        else {
            return nil
        }
        return ids[message]?.remove(at: index)
    }

    mutating func take(wholeOf beginning: String, at time: WallTime?) -> TupleID? {
        let then = time.flatMap { messages[$0.seconds] } ?? []
        return then.first { ShortenedText.isBeginning(beginning, of: $0.message) }.flatMap {
            take($0.message, at: time)
        }
    }
}
