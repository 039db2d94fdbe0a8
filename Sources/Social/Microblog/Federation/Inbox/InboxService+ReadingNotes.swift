import ByteCoding
import Federation
import TupleSpace

/// Converts the notes of other instances to posts.
extension InboxService {
    static let longestAddress = 600
    /// The people whom one note can name.
    private static let peoplePerNote = 500
    /// The maximum number of remote actors who are stored as readers of a private post, so that their replies are
    /// accepted.
    private static let remoteReaderLimit = 20
    /// The people whose names are added to the text.
    private static let namedPeople = 5

    /// The readers of a note.
    private struct Readers {
        /// The local users whom it addresses or mentions.
        var people: [AccountName] = []
        /// The remote actors whom it addresses or mentions, as far as they are known.
        var remote: [AccountName] = []
        /// Whether a local user follows the author, or waits for an `Accept`. A post may arrive before the `Accept`,
        /// and is hidden until then.
        var areFollowers = false
    }

    /// A post with the content of a note; nil if no local user may read it.
    /// - Parameter uri: the address of the parent post if that is remote.
    func post(
        from note: Note, answering answered: KnownPost?, at uri: String?, by person: RemotePerson
    ) -> Post? {
        let name = AccountName(person.name)
        let site = index.read(\.federation.site)
        let readers = readers(of: note, by: name, at: site)
        let people = readers.people
        var limited = LimitedPost(tuple: TupleID(0))
        // Never guess that a post is for more people than those whom it addresses.
        limited.visibility = note.audience.flatMap { Visibility(rawValue: $0.rawValue) } ?? .direct
        if limited.visibility.isClosed {
            let isForFollowers = limited.visibility == .private && readers.areFollowers
            guard !people.isEmpty || isForFollowers else { return nil }
            limited.audience = people + readers.remote
        } else {
            // Home timelines leave out posts that mention a blocked actor, whom the text need not name.
            limited.audience = readers.remote
        }
        var remote = RemoteOrigin(
            uri: note.id, url: note.url.flatMap { $0.utf8.count <= Self.longestAddress ? $0 : nil },
            updated: note.updated)
        remote.answers = uri
        limited.remote = remote
        limited.details.warning = RemoteText.cut(PostRules.plain(title: note.warning), toBytes: 500)
        limited.details.isSensitive = note.isSensitive
        // The post is stored without an invalid language code.
        if let language = note.language, (try? PostDetails.check(language: language)) != nil {
            limited.details.language = language
        }
        let (pictures, links) = Self.pictures(of: note)
        limited.details.images = pictures
        var text = RemoteText.withNames(note.message, here: site, from: name.host ?? "")
        // Some instances mention people without writing their names. The author of the parent post is notified of the
        // reply anyway.
        let parts = MessagePart.parts(of: text)
        let unnamed = people.filter { name in
            name.text != answered?.author
                && !parts.contains {
                    if case .mention(let other) = $0 { AccountName(other).key == name.key } else { false }
                }
        }
        text = (unnamed.prefix(Self.namedPeople).map { "@\($0)" } + [text]).joined(separator: " ")
        text = ([text] + links).filter { !$0.isEmpty }.joined(separator: "\n")
        if text.allSatisfy(\.isWhitespace) { text = PostRules.wordlessMessage }
        let topic = index.read { $0.topic(ofAnswerTo: answered?.id) }
        var post = Post(id: TupleID(0), user: name, topic: topic, message: "")
        post.limited = limited
        let room = FederationLimits.postBytes - Value.list(post.fields).encodedByteCount
        post.message = RemoteText.cut(text, toBytes: max(room, 200), "…\n\(note.id)")
        return post
    }

    private func readers(of note: Note, by author: AccountName, at site: SiteAddress?) -> Readers {
        var (ids, here) = (Set<String>(), Set<AccountName>())
        for id in note.people.prefix(Self.peoplePerNote) {
            if case .person(let name)? = site?.target(of: id) { here.insert(AccountName(name)) } else { ids.insert(id) }
        }
        return index.read { state in
            Readers(
                people: here.filter(state.isLocal).sorted(),
                remote: Array(
                    ids.compactMap { state.federation.person(id: $0).map { AccountName($0.name) } }
                        .filter { $0 != author }.sorted().prefix(Self.remoteReaderLimit)),
                areFollowers: state.isWanted(author))
        }
    }

    /// The pictures of a note, and the addresses of its other attachments.
    private static func pictures(of note: Note) -> (pictures: [AttachedPicture], links: [String]) {
        var (pictures, links) = ([AttachedPicture](), [String]())
        for attachment in note.attachments {
            guard let url = attachment.url, url.hasPrefix("https://"), url.utf8.count <= longestAddress else {
                continue
            }
            let end = url.prefix { $0 != "?" && $0 != "#" }.suffix(5).lowercased()
            let isPicture =
                attachment.mediaType.hasPrefix("image/")
                || attachment.mediaType.isEmpty
                    && [".png", ".jpg", ".jpeg", ".gif", ".webp", ".avif"].contains { end.hasSuffix($0) }
            if isPicture, pictures.count < BlogLimits.picturesPerPost {
                let description = RemoteText.cut(attachment.description, toBytes: 400)
                pictures.append(AttachedPicture(from: url, description: description, size: attachment.size))
            } else if links.count < BlogLimits.picturesPerPost {
                links.append(url)
            }
        }
        return (pictures, links)
    }
}

extension AttachedPicture {
    /// A remote picture. If its size is unknown, pages reserve the space that most photos need.
    fileprivate init(from url: String, description: String, size: (width: Int, height: Int)?) {
        var hash = StableHash()
        Array(url.utf8).withUnsafeBytes { hash.mix($0) }
        self.init(
            id: TupleID(Account.strangers | hash.value >> 3), description: description, width: size?.width ?? 1_200,
            height: size?.height ?? 900)
        self.url = url
    }
}

extension BlogIndex.State {
    /// A remote reply has the topic of its parent, unless only some people may post there.
    fileprivate func topic(ofAnswerTo post: UInt64?) -> String {
        guard let post, let place = posts[post] else { return Post.noTopic }
        // The reply may have other readers.
        if limited.visibility(of: post)?.isClosed ?? false { return Post.noTopic }
        if place.topic != PostTable.noTopic {
            let key = topics.key(of: place.topic)
            return topicRights[key]?.isRestricted ?? false ? Post.noTopic : topics.name(of: place.topic)
        }
        return limited[post].map { topics[$0.topic]?.name ?? $0.topic } ?? Post.noTopic
    }
}
