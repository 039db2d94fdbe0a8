import RichText
import Federation
import Microblog
import InputFiles
import Localization
import TupleJSON

/// Reads a file with posts or follows: Starling's own, Mastodon's or Twitter's. The file comes in pieces of any length. Archives are large, so only
/// the useful parts are kept.
///
/// `decoder` turns each piece into UTF-8. The first bytes gather in `text` until `begin` can tell the format. A list stays in `text`, and is
/// read at the end. JSON goes on to `json`, which cuts it into pieces as it arrives. Each piece then adds to `export`, or to `leftOut` with a
/// reason. `retainedBytes` counts across all files of an archive, so that the whole import is bounded.
package struct AccountFileReader {
    private enum Format {
        case unknown, starling, mastodon, twitter, list
    }

    package private(set) var export = AccountExport()
    package private(set) var leftOut = SkippedItems()

    /// The hosts by which links lead to this cluster, in lower case. The first one is today's, and the others are former ones.
    private let hosts: [String]
    /// Whether the user can follow people on other instances. Otherwise, lists keep only the people of this cluster.
    var isFederated = false
    /// The full texts of long posts. Nil for a single file, because other files of the archive are needed to assign these texts to posts.
    private(set) var long: LongTweets?
    private var format = Format.unknown
    private var decoder = MarkDecoder()
    private var json = JSONPieces()
    /// Bytes that are read as a whole: the file's beginning, or a list.
    private var text: [UInt8] = []
    /// The file's own name, such as `outbox.json`.
    private var collection = ""
    private var isOfUse = false
    /// Members that Starling's format does not have. A later member may show that the file is Mastodon's.
    private var unknownMembers: [JSON.Member] = []
    private(set) var retainedBytes: Int

    /// The maximum number of bytes that are kept. It is enough for hundreds of thousands of posts.
    static let keptLimit = 64 << 20
    private static let listLimit = 8 << 20
    /// The number of bytes that are enough to find the file's format.
    private static let beginning = 512

    /// - Parameter address: the beginning of links to this cluster, such as `https://starling.example`.
    /// - Parameter formerly: the same at the cluster's former addresses.
    package init(address: String, formerly: [String] = []) {
        hosts = ([address] + formerly).compactMap { HTMLText.host(of: $0)?.lowercased() }
        retainedBytes = 0
    }

    /// - Parameter keptBytes: the bytes that were kept from other files of the same archive.
    /// - Parameter long: the full texts of long posts from these files.
    init(address: String, formerly: [String] = [], retainedBytes: Int, long: LongTweets) {
        self.init(address: address, formerly: formerly)
        self.retainedBytes = retainedBytes
        self.long = long
    }

    package mutating func add(_ bytes: [UInt8]) throws(BlogError) { try take(decoder.decode(bytes, isLast: false)) }

    /// - Parameter fileName: shows the kind of some lists.
    /// - Throws: if the file is incomplete, or nothing in it can be imported.
    package mutating func end(fileName: String) throws(BlogError) {
        try endPart(fileName: fileName)
        guard !leftOut.isEmpty, export == AccountExport() else { return }
        let counts = leftOut.reasons.map { Phrase("\($0.phrase): \($0.count)") }
        let reasons = counts.dropFirst().reduce(counts[0]) { "\($0); \($1)" }
        let problem = Phrase("Nothing in this file can be imported. \(reasons).")
        let examples = leftOut.reasons.compactMap(\.examples.first).map { $0.clipped(to: 120) }.joined(separator: "; ")
        throw BlogError(.invalid, examples.isEmpty ? problem : "\(problem) (\(examples))")
    }

    mutating func assumeApprovedFollowers() { export.personal.preferences.approvesFollowers = true }

    /// Ends one file of an archive. All its entries may be left out, because other files may have more.
    mutating func endPart(fileName: String) throws(BlogError) {
        try take(decoder.decode([], isLast: true))
        if format == .unknown { try begin() }
        if format == .list { return try readList(fileName) }
        guard json.isOver else {
            throw .unreadable("it ends in the middle, as if it was not completely saved. Save it again")
        }
        guard isOfUse else { throw .unreadable("it has neither posts nor names of people or topics. \(Self.wanted)") }
        for member in unknownMembers { leftOut.add(unknown: member.name) }
    }

    private mutating func take(_ bytes: [UInt8]) throws(BlogError) {
        guard format == .unknown || format == .list else { return try read(bytes) }
        text += bytes
        if format == .unknown, text.count >= Self.beginning { try begin() }
        guard text.count <= Self.listLimit else {
            throw .unreadable("it is a list of more than \(Self.listLimit) bytes")
        }
    }

    private static let notRepeated = Phrase("Likes, boosts and votes, because others would be notified again")

    // MARK: - What it is

    private static let wanted = Phrase(
        "Choose an archive from Starling, Mastodon or Twitter, or one file from it: outbox.json, a CSV list, or data/tweets.js"
    )

    private static let isNone = BlogError.unreadable("files of this kind cannot be imported. \(wanted)")

    static let spreadsheet = BlogError.unreadable(
        "it is a spreadsheet or text document. Open it in its program, save it as CSV, and choose that file")

    /// Whether this is a document of Excel 97 or one in plain XML, which other programs write, too. Later documents are archives.
    private static func isSpreadsheet(_ beginning: [UInt8]) -> Bool {
        if beginning.starts(with: [0xD0, 0xCF, 0x11, 0xE0]) { return true }
        let text = String(decoding: beginning.prefix(Self.beginning), as: UTF8.self)
        return text.contains("urn:schemas-microsoft-com:office:")
            || text.contains("urn:oasis:names:tc:opendocument:")
    }

    private mutating func begin() throws(BlogError) {
        guard !Self.isSpreadsheet(text) else { throw Self.spreadsheet }
        let packed: [[UInt8]] = [
            Array("PK\u{3}".utf8), Array("PK\u{5}".utf8), [0x1F, 0x8B], Array("Rar!\u{1A}".utf8),
            Array("7z".utf8) + [0xBC],
        ]
        guard !packed.contains(where: { text.starts(with: $0) || text.count > 1 && $0.starts(with: text) }) else {
            throw .unreadable(
                "it is an archive, but not a complete .zip or .tar.gz file. Open it, and choose one file from it: outbox.json from Mastodon, or data/tweets.js from Twitter"
            )
        }
        let words = text.drop { $0 <= UInt8(ascii: " ") }
        // This is an HTML page. Archives contain one for browsing them.
        if words.first == UInt8(ascii: "<") { throw Self.isNone }
        if [UInt8(ascii: "{"), UInt8(ascii: "[")].contains(words.first) {
            format = .starling
        } else if let variable = Self.variable(words) {
            guard TwitterFile.isOfUse(variable) || long != nil && LongTweets.isOne(variable) else {
                throw .unreadable(
                    "of Twitter’s files, only data/tweets.js, profile.js and account.js can be imported, not \(variable.prefix(64))"
                )
            }
            format = .twitter
            text.removeFirst(text.firstIndex(of: UInt8(ascii: "=")).map { $0 + 1 } ?? 0)
        } else {
            format = .list
            return
        }
        let bytes = text
        text = []
        try read(bytes)
    }

    /// The name of the variable to which the script assigns its data.
    private static func variable(_ words: ArraySlice<UInt8>) -> String? {
        guard let end = words.firstIndex(of: UInt8(ascii: "=")) else { return nil }
        let name = String(decoding: words[..<end], as: UTF8.self).trimmed
        return name.hasPrefix("window.YTD.") || name.hasPrefix("Grailbird.") ? name : nil
    }

    // MARK: - JSON

    private mutating func read(_ bytes: [UInt8]) throws(BlogError) {
        for piece in try json.add(bytes) {
            if let array = piece.array, piece.number == 0 {
                begin(array)
                continue
            }
            let value: JSON
            do throws(MalformedJSON) {
                value = try JSONParser.parse(piece.text)
            } catch {
                // Skip a damaged entry among thousands, because users cannot repair the archives of other services.
                if format != .starling, piece.array != nil {
                    leftOut.add("Damaged entries")
                    continue
                }
                throw Self.problem(piece, error)
            }
            if let array = piece.array {
                try read(value, array, piece.number)
            } else if case .object(let members) = value {
                for member in members { try read(member) }
            }
            guard retainedBytes <= Self.keptLimit else {
                throw .unreadable("it has more than \(Self.keptLimit >> 20) MiB of text. Divide it into several files")
            }
        }
    }

    private static func problem(_ piece: JSONPieces.Piece, _ error: MalformedJSON) -> BlogError {
        let location =
            switch piece.array {
            case nil: Phrase("a member")
            case "": Phrase("entry \(piece.number)")
            case .some(let name): Phrase("entry \(piece.number) of \(name)")
            }
        do throws(InputText.NoText) {
            _ = try InputText.text(piece.text)
            return .unreadable(location, error)
        } catch {
            return .unreadable(location, error)
        }
    }

    private mutating func read(_ member: JSON.Member) throws(BlogError) {
        // The profile in an archive of GoToSocial has neither a context nor a type.
        if ["@context", "preferredUsername"].contains(member.name) { beginMastodon() }
        guard format == .mastodon else {
            if try !StarlingFileReader.read(member, into: &export, &leftOut) { keep(unknown: member) }
            return
        }
        read(mastodon: member)
    }

    private mutating func keep(unknown member: JSON.Member) {
        // A parsed value takes many times the bytes of its text.
        retainedBytes += 256 + member.name.utf8.count + 16 * member.value.bytes.count
        unknownMembers.append(member)
    }

    private mutating func beginMastodon() {
        format = .mastodon
        for member in unknownMembers { read(mastodon: member) }
        unknownMembers = []
    }

    private mutating func read(mastodon member: JSON.Member) {
        if member.name == "id" { collection = member.value.string ?? "" }
        if member.name == "preferredUsername" || member.name == "type" && member.value.string == "Person" {
            isOfUse = true
        }
        MastodonFile.read(member, into: &export, &leftOut)
    }

    private mutating func begin(_ array: String) {
        let lists = ["orderedItems", "custom_filters"]
        if array == "@context" || lists.contains(array) || array == "attachment" && !isOfUse { beginMastodon() }
        isOfUse =
            isOfUse || format == .twitter || lists.contains(array)
            || StarlingFileReader.arrays.contains(JSONFields.key(array))
    }

    private mutating func read(_ value: JSON, _ array: String, _ number: Int) throws(BlogError) {
        let array = format == .starling ? JSONFields.key(array) : array
        switch format {
        case .twitter where TwitterFile.read(profile: value, into: &export): return
        case .twitter:
            if let bytes = long?.add(value) {
                retainedBytes += bytes
            } else if let post = TwitterFile.post(value, long ?? LongTweets(), &leftOut) {
                if post.visibility == .private { assumeApprovedFollowers() }
                keep(post)
            }
        case .mastodon where array == "attachment": MastodonFile.read(field: value, into: &export.profile, &leftOut)
        case .mastodon where array == "custom_filters":
            MastodonFile.read(filter: value, number, into: &export, &leftOut)
        case .mastodon where array == "orderedItems":
            if let address = value.string {
                mark(address)
            } else if let post = MastodonFile.post(value, &leftOut) {
                keep(post)
            }
        case .starling where ["likes", "boosts", "votes"].contains(array): leftOut.add(Self.notRepeated)
        case .starling where !StarlingFileReader.arrays.contains(array):
            if number == 1 { keep(unknown: .init(array, .null)) }
        case .starling:
            try StarlingFileReader.read(value, array, number, into: &export, &leftOut)
            let post = ["posts": export.posts.last, "scheduled": export.scheduled.last][array] ?? nil
            retainedBytes += 256 + (post?.message.utf8.count ?? 0)
        default: return
        }
    }

    private mutating func keep(_ post: AccountExport.Post) {
        // Count the text, and an estimate for the other fields.
        retainedBytes += post.message.utf8.count + 256
        export.posts.append(post)
    }

    // MARK: - Lists

    private mutating func readList(_ fileName: String) throws(BlogError) {
        let lines: String
        do throws(InputText.NoText) {
            lines = try InputText.text(text)
        } catch {
            throw .unreadable(Phrase("the list"), error)
        }
        let table = try AccountListFile.rows(lines)
        if FailureFile.read(table, into: &export, &leftOut) { return }
        guard let list = try AccountListFile(table, fileName: fileName), isFederated || list.kind != .domains else {
            throw Self.isNone
        }
        for column in list.unknownColumns { leftOut.add(unknown: column) }
        // Mastodon lists the newest bookmark first.
        for row in list.kind == .bookmarks ? list.rows.reversed() : list.rows {
            guard let subject = list.subject(of: row) else {
                leftOut.add("Damaged entries", row.fields.joined(separator: ", "))
                continue
            }
            if list.kind == .domains {
                if list.isBlocked(row) {
                    export.personal.blockedHosts.append(subject)
                } else {
                    leftOut.add("Instances that the list does not block", subject)
                }
                continue
            }
            if list.kind == .bookmarks {
                mark(subject)
                continue
            }
            guard let name = name(subject) else {
                leftOut.add("Accounts on other instances, whose posts do not appear here", subject)
                continue
            }
            let options = list.followOptions(row, &leftOut)
            if options != FollowOptions() { export.followOptions[name] = options }
            switch list.kind {
            case .following: export.following.append(name)
            case .muted: export.muted.append(name)
            case .blocked: export.blocked.append(name)
            case .lists:
                // Lists have people whom their owner follows.
                export.following.append(name)
                export.personal.add(name, toList: list.text(.list, row) ?? "")
            case .bookmarks, .domains: continue
            }
        }
    }

    /// Reads the name in `ann`, or in `ann@starling.example` if that is this cluster. People of other instances may
    /// have the same name.
    private func name(_ entry: String) -> AccountName? {
        if entry.contains("/") {
            // Only a profile's own instance can tell whom its address means.
            let handle = entry.hasPrefix("https://") ? RemoteAddress.url(entry).suggestedName : nil
            if let local = handle.flatMap(name), !local.isRemote { return local }
            return isFederated ? AccountName(entry) : nil
        }
        let parts = entry.drop { $0 == "@" }.split(separator: "@")
        guard parts.count == 2 else { return parts.count == 1 ? AccountName(parts[0]) : nil }
        let host = Handle.host(written: parts[1]) ?? parts[1].lowercased()
        if hosts.contains(host) { return AccountName(parts[0]) }
        return isFederated ? AccountName("\(parts[0])@\(host)") : nil
    }

    /// Adds a bookmark, or leaves out a like.
    private mutating func mark(_ post: String) {
        if collection.contains("likes") { return leftOut.add(Self.notRepeated) }
        // The path is `/posts/7` or `/@ann/7`.
        let path = path(ofOwnLink: post)?.split(separator: "/") ?? []
        guard path.count == 2, path[0] == "posts" || path[0].hasPrefix("@") else {
            guard isFederated, path.isEmpty else { return leftOut.add("Bookmarks of posts on other instances", post) }
            return export.bookmarks.append(.init(id: post, user: ""))
        }
        export.bookmarks.append(.init(id: String(path[1]), user: ""))
    }

    /// The path of a link to this cluster; nil for any other text.
    private func path(ofOwnLink link: String) -> Substring? {
        guard let host = HTMLText.host(of: link), hosts.contains(host.lowercased()) else { return nil }
        return link[host.endIndex...]
    }
}
