import Microblog
import InputFiles
import Localization
import StarlingThreads
import Zlib
import Pictures

/// The account data and pictures in an archive of Starling, Mastodon or Twitter.
struct AccountArchive: ImportedPictures {
    private(set) var export = AccountExport()
    private(set) var leftOut = SkippedItems()
    private let archive: Archive
    private let request: UploadSpace.Request
    /// The folder that contains the files, if the user has packed them again.
    private let folder: String
    private let takesVideo: Bool

    /// Reads everything except the pictures. This may take minutes, so it runs on its own thread.
    static func open(
        _ packed: PackedAccount, takesVideo: Bool, _ progress: @escaping @Sendable (Int, Int) -> Void
    ) async throws(BlogError) -> AccountArchive {
        try await blocking { () throws(BlogError) in try AccountArchive(packed, takesVideo: takesVideo, progress) }
    }

    private init(_ packed: PackedAccount, takesVideo: Bool, _ progress: (Int, Int) -> Void) throws(BlogError) {
        request = packed.request
        self.takesVideo = takesVideo
        archive = try Archive(packed.file) { (file) throws(BlogError) in
            try Self.unpacked(file, packed.request, progress)
        }
        guard let folder = Self.folder(of: archive.entries.keys) else {
            if Self.isDocument(archive.entries.keys) { throw AccountFileReader.spreadsheet }
            throw .unreadable(
                "the archive has neither starling.json, nor outbox.json from Mastodon, nor data/tweets.js from Twitter")
        }
        self.folder = folder
        try readTexts(packed)
        if isProtected {
            export.limit(to: .followers())
            export.personal.preferences.approvesFollowers = true
        }
        for index in export.posts.indices { export.posts[index].pictures = found(export.posts[index].pictures) }
        for index in export.scheduled.indices {
            export.scheduled[index].pictures = found(export.scheduled[index].pictures)
        }
        (export.avatar, export.header) = (export.avatar.flatMap(name), export.header.flatMap(name))
    }

    /// Unpacks a tar file from gzip to the disk, because its entries are read in any order.
    private static func unpacked(
        _ file: TemporaryFile, _ request: UploadSpace.Request, _ progress: (Int, Int) -> Void
    ) throws(BlogError) -> TemporaryFile {
        let (output, packedBytes) = (try request.file(), file.byteCount)
        let (maximum, total) = (Archive.maximumBytes(packed: packedBytes), packedBytes >> 20)
        var count = 0
        try Archive.inflate(0..<packedBytes, of: file, .gzip) { (piece) throws(BlogError) in
            count += piece.count
            guard count <= maximum else { throw Archive.tooLarge }
            try request.append(piece, to: output)
            progress(min(count >> 20, total), total)
        }
        return output
    }

    // MARK: - Texts

    /// Every archive contains one of these files.
    private static let marks = [
        "starling.json", "outbox.json", "data/tweets.js", "data/tweet.js", "data/js/tweet_index.js",
    ]

    /// Mastodon's lists. People pack several of them, or add them to its archive.
    private static let lists = AccountListFile.names.map(\.key) + ["custom_filters.json"]

    /// - Returns: the folder with a slash at its end, empty for the top level, or nil if this is no known archive.
    private static func folder(of names: some Collection<String>) -> String? {
        func folder(with marks: [String]) -> String? {
            names.compactMap { name in
                marks.first { name == $0 || name.hasSuffix("/\($0)") }.map { String(name.dropLast($0.count)) }
            }.min { ($0.count, $0) < ($1.count, $1) }
        }
        return folder(with: marks) ?? folder(with: lists)
    }

    /// Whether this is a document of Excel, LibreOffice or Numbers. They are zip files, too.
    private static func isDocument(_ names: some Collection<String>) -> Bool {
        names.contains("[Content_Types].xml") || names.contains("content.xml") && names.contains("mimetype")
            || names.contains { $0.hasSuffix(".iwa") }
    }

    private static let longTweets = "note-tweet"

    private static func isText(_ name: some StringProtocol) -> Bool {
        if name.hasPrefix("data/js/tweets/") { return name.hasSuffix(".js") }
        if name.hasPrefix("data/") {
            // Large files are split into parts: `tweets-part1.js`.
            let kind = name.dropFirst(5).split(separator: ".")
            return kind.count == 2 && kind[1] == "js"
                && ["tweet", "tweets", "community-tweet", longTweets, "profile", "account"].contains {
                    kind[0] == $0 || kind[0].hasPrefix("\($0)-part")
                }
        }
        return (["starling.json", "outbox.json", "actor.json", "bookmarks.json", "likes.json"] + lists)
            .contains(String(name))
    }

    /// Only these files can make the import of an archive fail.
    private static func hasPosts(_ name: Substring) -> Bool {
        ["starling.json", "outbox.json", "data/js/tweets/", "data/tweet", "data/community-tweet"].contains(
            where: name.hasPrefix)
    }

    private mutating func readTexts(_ packed: PackedAccount) throws(BlogError) {
        var (retainedBytes, long) = (0, LongTweets())
        /// Whether a file has the full texts of long posts. These files are read first, because the posts need them.
        func isLong(_ name: String) -> Bool { name.dropFirst(folder.count).hasPrefix("data/\(Self.longTweets)") }
        // Archives of Starling have the same data twice, once for programs that know only Mastodon's files.
        let copies = archive.entries[folder + StarlingFile.name] == nil ? [] : MastodonFile.names + Self.lists
        let texts = archive.entries.filter { name, _ in
            let rest = name.dropFirst(folder.count)
            return name.hasPrefix(folder) && Self.isText(rest) && !copies.contains(String(rest))
        }
        for (name, entry) in texts.sorted(by: { (isLong($0.key) ? 0 : 1, $0.key) < (isLong($1.key) ? 0 : 1, $1.key) }) {
            var reader = AccountFileReader(
                address: packed.address, formerly: packed.formerly, retainedBytes: retainedBytes, long: long)
            reader.isFederated = packed.isFederated
            // Mastodon exports an empty file for an empty list.
            if entry.size == 0, name.hasSuffix(".csv") { continue }
            do throws(BlogError) {
                try archive.read(entry) { (piece) throws(BlogError) in try reader.add(Array(piece)) }
                try reader.endPart(fileName: String(name.dropFirst(folder.count)))
            } catch let problem
                where problem.kind == .invalid && texts.count > 1 && !Self.hasPosts(name.dropFirst(folder.count))
            {
                leftOut.add("\(String(name.dropFirst(folder.count))): \(problem.phrase)")
                // The profile would have said whether strangers could follow the account, and read its posts for followers.
                if name.hasSuffix("actor.json") { reader.assumeApprovedFollowers() }
            } catch {
                throw BlogError(error.kind, "\(name): \(error.phrase)")
            }
            (retainedBytes, long) = (reader.retainedBytes, reader.long ?? long)
            export.add(reader.export)
            leftOut.add(reader.leftOut)
        }
    }

    /// Whether only approved followers could read the tweets.
    private var isProtected: Bool {
        guard let entry = archive.entries[folder + TwitterProtection.path] else { return false }
        guard entry.size <= TwitterProtection.byteLimit else { return true }
        var file: [UInt8] = []
        do throws(BlogError) {
            try archive.read(entry) { (piece) throws(BlogError) in file += Array(piece) }
        } catch {
            return true
        }
        return TwitterProtection.isProtected(by: file)
    }

    // MARK: - Pictures

    private static let videoExtensions: Set = [
        "mp4", "m4v", "mov", "webm", "avi", "3gp", "mp3", "m4a", "aac", "ogg", "oga", "opus", "wav", "flac",
    ]

    private mutating func found(_ pictures: [AccountExport.Picture]) -> [AccountExport.Picture] {
        var found: [AccountExport.Picture] = []
        for var picture in pictures {
            picture.path = picture.variants.first { name($0) != nil } ?? picture.path
            if !takesVideo, let path = picture.path,
                Self.videoExtensions.contains(path.split(separator: ".").last?.lowercased() ?? "")
            {
                leftOut.add("Videos and audio", path)
                picture.path = nil
                // Keep the video's description, if there is one.
                if picture.description.isEmpty { continue }
            }
            picture.path = picture.path.flatMap(name)
            found.append(picture)
        }
        return found
    }

    /// Finds the archive's file for a path in a post or a profile.
    private func name(_ path: String) -> String? {
        let path = String(path.drop { $0 == "/" })
        if path.hasPrefix(TwitterFile.profilePictures) { return profilePicture(path) }
        var names = [path, path.replacing("data/tweets_media/", with: "data/tweet_media/")]
        // The addresses depend on the Mastodon instance, but all archives have the pictures in this folder.
        if let media = path.firstRange(of: "media_attachments/") { names.append(String(path[media.lowerBound...])) }
        return names.lazy.map { folder + $0 }.first { archive.entries[$0] != nil }
    }

    /// Finds a picture of the profile. Twitter adds the account's id before the name in the profile, and an ending if that name has none.
    private func profilePicture(_ path: String) -> String? {
        func stem(_ name: Substring) -> Substring { name.prefix { $0 != "." } }
        let (folder, wanted) = (folder + TwitterFile.profilePictures, path.dropFirst(TwitterFile.profilePictures.count))
        return archive.entries.keys.first { entry in
            entry.hasPrefix(folder)
                && stem(entry.dropFirst(folder.count).drop { $0 != "-" }.dropFirst()) == stem(wanted)
        }
    }

    /// The size of those pictures that the archive contains.
    func byteCount(of pictures: [AccountExport.Picture]) -> Int {
        pictures.reduce(0) { $0 + ($1.path.flatMap { archive.entries[$0]?.size } ?? 0) }
    }

    /// - Parameter path: a path from `export`.
    func picture(_ path: String) throws(BlogError) -> TemporaryFile {
        guard let entry = archive.entries[path] else { throw Archive.damaged }
        guard entry.size <= VideoLimits.bytes else { throw BlogError.tooLargeAttachment }
        let file = try request.file()
        try archive.read(entry) { (piece) throws(BlogError) in
            do throws(InputError) { try file.append(piece) } catch { throw BlogError(error) }
        }
        return file
    }
}

extension AccountExport {
    /// Adds the data from another file of the same archive.
    mutating func add(_ other: AccountExport) {
        if !other.profile.displayName.isEmpty { profile.displayName = other.profile.displayName }
        if !other.profile.note.isEmpty { profile.note = other.profile.note }
        if !other.profile.fields.isEmpty { profile.fields = other.profile.fields }
        (avatar, header) = (other.avatar ?? avatar, other.header ?? header)
        if other.avatar != nil { avatarDescription = other.avatarDescription }
        if other.header != nil { headerDescription = other.headerDescription }
        site = other.site ?? site
        posts += other.posts
        scheduled += other.scheduled
        following += other.following
        muted += other.muted
        followOptions.merge(other.followOptions) { $0.adding($1) }
        blocked += other.blocked
        topics += other.topics
        bookmarks += other.bookmarks
        guard other.personal != PersonalExport() else { return }
        let lists = personal.lists + other.personal.lists
        let (filters, hosts) = (
            personal.filters + other.personal.filters, personal.blockedHosts + other.personal.blockedHosts
        )
        let preferences =
            other.personal.preferences == Preferences() ? personal.preferences : other.personal.preferences
        personal = other.personal
        personal.preferences = preferences
        personal.lists = lists
        personal.filters = filters
        personal.blockedHosts = hosts
    }
}
