import BlogText
import Localization
import Microblog
import MicroblogHTTP
import RichText
import TupleSpace

/// The inverse of `AppLines`: an app's text without our lines, and what those said.
struct ReturnedText {
    private(set) var words: String
    /// The name in the label.
    private(set) var group: String?
    private(set) var isLocalOnly = false
    private(set) var isMarkdown = false
    private(set) var occasion: Occasion?
    /// The event that the text was copied from.
    private(set) var event: TupleID?
    /// The PDFs whose links the text had.
    private(set) var files: [TupleID] = []
    /// The pictures that the app did not get with the post that it copies.
    private(set) var pictures: [TupleID] = []
    private(set) var showsNames = false
    private var lines: [Substring] = []
    private var hasRemoved = false

    /// Reads a new post, which may be a copy.
    init(_ text: String, quoting quoted: TupleID?) throws(BlogError) {
        words = text
        // All our signs begin with one of these bytes.
        guard quoted != nil || text.utf8.contains(where: { $0 == 0xF0 || $0 == 0xE2 }) else { return }
        lines = Self.lines(of: text)
        removeFiles { _ in true }
        if let further = removeFurtherPictures() {
            guard !further.isEmpty else {
                throw BlogError(.invalid, "This app cannot copy the pictures in the line with 🖼. Remove that line.")
            }
            pictures = further
        }
        showsNames = removeNotice(AppLines.noticeOfNames, below: 0)
        removeHead(quoting: quoted) { _ in true }
        if let group, let tag = lines.last(where: { $0.hasPrefix("#") && GroupWord.key($0) == GroupWord.key(group) }) {
            remove(String(tag))
        }
        if let time = lines.lastIndex(where: Self.isTime), removeNotice(AppLines.notice, below: time) {
            let end = lines.dropFirst(time + 1).first?.hasPrefix("📍") == true ? time + 1 : time
            occasion = Occasion(lines: lines[time...end].map { String(Self.trimmed($0)) })
            guard occasion != nil else {
                throw BlogError(.invalid, "This event’s time cannot be copied. Post the event on the site.")
            }
            lines.removeSubrange(time...end)
            event = removeID(among: lines.indices.dropFirst(time))
            let isWeekly = remove(mark: AppLines.weekly)
            occasion?.isWeekly = isWeekly
        }
        finish()
    }

    /// Reads an edit. Sending back what was read changes nothing.
    init(_ text: String, editing post: PostContent) throws(BlogError) {
        words = text
        let own = Self.lines(of: post.ownText).map(Self.squeezed)
        guard text != post.ownText else { return }
        lines = Self.lines(of: text)
        removeFiles { file in post.details.attachments.contains { $0.id == file } }
        if FurtherPictures(of: post.details) != nil { _ = removeFurtherPictures() }
        if post.details.poll?.showsNames == true { _ = removeNotice(AppLines.noticeOfNames, below: 0) }
        let added = AppLines(post: post)
        let keys = added.group?.keys.map { GroupWord.key(added.name($0)) } ?? []
        removeHead(quoting: post.quote?.post) { keys.contains(GroupWord.key($0)) }
        if let hashtag = post.topic.hashtag, !post.body.hashtags.map(Spelling.key).contains(Spelling.key(hashtag)) {
            remove("#" + hashtag)
        }
        if post.details.news != nil { _ = remove(mark: AppLines.notice(EventText.language(of: post.details)).link) }
        if let plan = post.details.event {
            _ = removeNotice(AppLines.notice, below: 0)
            _ = remove(mark: AppLines.weekly)
            _ = removeID(among: lines.indices.filter { !own.contains(Self.squeezed(lines[$0])) })
            let shown = EventText(plan, EventText.language(of: post.details)).linesInApps(mentioning: post.mentioned)
            for line in Set(plan.lines + shown) { remove(line) }
            guard
                !lines.contains(where: { ($0.hasPrefix("📅") || $0.hasPrefix("📍")) && !own.contains(Self.squeezed($0)) })
            else {
                throw BlogError(.invalid, "An app cannot change an event’s time or place. Change them on the site.")
            }
        }
        finish()
        let isShown =
            words.split(whereSeparator: \.isNewline) == post.body.visibleText.split(whereSeparator: \.isNewline)
        // Only `content` differs from the author's text. If both are equal, blank lines may be the whole edit.
        if isShown, post.body.visibleText != post.ownText, hasRemoved || post.details.isMarkdown {
            words = post.ownText
        }
    }

    /// This comes first, because a file's name may look like any of our other lines.
    private mutating func removeFiles(where isOwn: (TupleID) -> Bool) {
        // One file more than the limit is enough for the post to be refused.
        for (place, line) in lines.enumerated().reversed() where files.count <= BlogLimits.picturesPerClubPost {
            guard let (file, range) = FileLink.first(in: line), isOwn(file) else { continue }
            if !files.contains(file) { files.insert(file, at: 0) }
            replace(place, with: line[..<range.lowerBound] + line[range.upperBound...])
        }
    }

    /// - Returns: nil if the text has no such line.
    private mutating func removeFurtherPictures() -> [TupleID]? {
        for (place, line) in lines.enumerated().reversed() {
            guard let (ids, range) = FurtherPictures.first(in: line) else { continue }
            replace(place, with: line[..<range.lowerBound] + line[range.upperBound...])
            return ids
        }
        return nil
    }

    private mutating func removeID(among places: some Sequence<Int>) -> TupleID? {
        for place in places where lines[place].hasPrefix(AppLines.idSign) {
            guard let id = TupleID(String(Self.trimmed(lines[place].dropFirst()))) else { continue }
            replace(place, with: "")
            return id
        }
        return nil
    }

    private mutating func removeHead(quoting quoted: TupleID?, isOwnGroup: (String) -> Bool) {
        for (place, line) in lines.enumerated() {
            let line = String(line)
            // The author may have typed before the label, or behind it.
            let label = GroupWord.all(in: line).first { word in
                [AppLines.privateSign, AppLines.openSign].contains(
                    String(Self.trimmed(line[..<word.range.lowerBound]).suffix(1)))
                    && !word.isMention && (word.form != .ordinary || word.isFirst) && isOwnGroup(word.name)
            }
            guard let label else { continue }
            group = label.name
            replace(
                place, with: Self.trimmed(line[..<label.range.lowerBound]).dropLast() + line[label.range.upperBound...])
            break
        }
        isLocalOnly = remove(mark: AppLines.localOnly)
        isMarkdown = remove(mark: AppLines.markdown)
        if let quoted, let line = lines.first(where: { $0.hasPrefix("RE: http") && $0.hasSuffix("/\(quoted)") }) {
            remove(String(line))
        }
    }

    /// The author may have typed on at the end of this line.
    private mutating func removeNotice(_ notice: (Language) -> (text: String, link: String), below start: Int) -> Bool {
        for (text, link) in Languages.all.map(notice) {
            guard let place = lines.dropFirst(start).lastIndex(where: { $0.hasPrefix(text) }) else { continue }
            replace(place, with: Self.trimmed(lines[place].dropFirst(text.count)).trimmingPrefix(link))
            return true
        }
        return false
    }

    private mutating func remove(mark: String) -> Bool {
        guard let place = lines.firstIndex(where: { $0.contains(mark) }) else { return false }
        replace(place, with: lines[place].replacing(mark, with: "", maxReplacements: 1))
        return true
    }

    private mutating func remove(_ line: String) {
        let wanted = Self.squeezed(line[...])
        guard let place = lines.lastIndex(where: { Self.squeezed($0) == wanted }) else { return }
        replace(place, with: "")
    }

    private mutating func replace(_ place: Int, with rest: Substring) {
        lines[place] = Self.trimmed(rest)
        if lines[place].isEmpty { lines.remove(at: place) }
        hasRemoved = true
    }

    private mutating func finish() {
        guard hasRemoved else { return }
        while lines.last?.isEmpty == true { lines.removeLast() }
        words = lines.drop(while: \.isEmpty).joined(separator: "\n")
    }

    private static func lines(of text: String) -> [Substring] {
        text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r\n" }
    }

    private static func isTime(_ line: Substring) -> Bool { line.hasPrefix("📅") || line.hasPrefix("❌") }

    /// Apps differ in the spaces that they make of HTML.
    private static func squeezed(_ line: Substring) -> String { line.filter { !$0.isWhitespace } }

    private static func trimmed(_ line: Substring) -> Substring {
        var line = line.drop(while: \.isWhitespace)
        while line.last?.isWhitespace == true { line.removeLast() }
        return line
    }
}
