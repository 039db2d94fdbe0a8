import BlogIndexing
import BlogModel
import BlogStore
import Federation
import TupleSpace

/// Converts the notes of other instances to posts.
extension InboxService {
    static let longestAddress = FederationLimits.addressBytes
    /// The people whom one note can name.
    private static let peoplePerNote = 500
    /// The maximum number of remote actors who are stored as readers of a private post, so that their replies are
    /// accepted.
    private static let remoteReaderLimit = 20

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
        // Never guess that a post is for more people than those whom it addresses.
        let visibility = note.audience.flatMap { Visibility(rawValue: $0.rawValue) } ?? .direct
        if visibility.isClosed, people.isEmpty, visibility == .direct || !readers.areFollowers { return nil }
        var remote = RemoteOrigin(
            uri: note.id, url: note.url.flatMap { $0.utf8.count <= Self.longestAddress ? $0 : nil },
            updated: note.updated.map(WallTime.init(milliseconds:)))
        remote.answers = uri
        remote.count(note, at: clock.now)
        let topic = index.read { Self.topic(ofAnswerTo: answered?.id, in: $0) }
        let audience = Audience(visibility, people: people + readers.remote)
        var post = Post(from: remote, by: name, topic: PostTopic(topic), audience: audience)
        if !visibility.isClosed { post.addressed = readers.remote }
        // The authors of the parent and of the quoted post are notified anyway.
        let notified = [answered?.author, quotedPost(in: note, by: name)?.author]
        let tags = note.tags.localized(at: site, addressing: people.filter { !notified.contains($0.text) })
        post.setContent(of: note, tags, now: clock.now)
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
                    ids.compactMap { state.federation.actors.person(id: $0).map { AccountName($0.name) } }
                        .filter { $0 != author }.sorted().prefix(Self.remoteReaderLimit)),
                areFollowers: state.follows.isWanted(author))
        }
    }

    /// A remote reply has the topic of its parent, unless only some people may post there.
    private static func topic(ofAnswerTo post: TupleID?, in state: BlogIndex.State) -> String {
        guard let post, let header = state.posts[post] else { return PostTopic.none.text }
        // The reply may have other readers.
        if state.limited.visibility(of: post)?.isClosed ?? false { return PostTopic.none.text }
        if header.topic != .notPublic {
            let key = state.topics.key(of: header.topic)
            return state.topicRights[key]?.isRestricted ?? false
                ? PostTopic.none.text : state.topics.name(of: header.topic)
        }
        return state.limited[post].map { state.topics[$0.topic]?.name ?? $0.topic } ?? PostTopic.none.text
    }
}
