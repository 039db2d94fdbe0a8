import BlogText
import TupleSpace

/// A post, local or remote. Its id tells when it was written.
///
/// A post always has its audience and its details, whichever tuples store it: only `PostTuple.swift` knows those. A local post is made from a
/// `Destination`, and other modules cannot set its audience, so no writer can skip the rules.
///
/// Two things are not in a post's own tuple: the details of a plain one, and whether an admin has made its topic private. The index adds both
/// (`complete(in:)`), so services read posts through `TimelineService.posts`, which also checks the reader's right.
package struct Post: Hashable, Sendable, Identifiable {
    package var id: TupleID
    package var user: AccountName
    package var topic: PostTopic
    package var message: String
    package var details = PostDetails()
    package internal(set) var audience = Audience.public()
    /// Whether a post for members goes to the Home of all of them. Otherwise, it goes only to followers.
    package internal(set) var goesToAllMembers = false
    /// For a followers-only post that went to other instances, one follower of each inbox: see `FollowersOnlyChange`. Nil for other posts.
    package var remoteFollowers: [AccountName]?
    /// The remote people whom a remote post addresses although everybody may read it. Home leaves out posts that address a blocked person.
    package var addressed: [AccountName] = []
    /// True for imported or fetched posts, which notify nobody.
    package var isBackfilled = false
    /// Nil unless the post is remote.
    @Boxed package var remote: RemoteOrigin?
    var storage = PostTuple.Form.plain

    /// A public post without details, as any program can write it.
    package init(id: TupleID, user: AccountName, topic: PostTopic, message: String) {
        self.id = id
        self.user = user
        self.topic = topic
        self.message = message
    }

    /// A new local post. It gets its id when it is written.
    package init(
        by user: AccountName, to destination: Destination, saying message: String, _ details: PostDetails,
        isImported: Bool = false
    ) {
        self.init(id: .zero, user: user, topic: destination.topic, message: message)
        (self.details, isBackfilled) = (details, isImported)
        move(to: destination)
    }

    /// A remote post without its content. Its author's instance has decided the audience.
    package init(from origin: RemoteOrigin, by user: AccountName, topic: PostTopic, audience: Audience) {
        self.init(id: .zero, user: user, topic: topic, message: "")
        (remote, self.audience) = (origin, audience)
        fitTuple()
    }

    package var visibility: Visibility { audience.visibility }

    /// Only servers write the posts of groups. A program's tuple is in none, whatever its topic says.
    package var group: GroupID? { audience.privateTopic?.group }

    // MARK: - Changes

    /// Makes the post its author's next version.
    /// - Parameter people: those whom `Audience.edited` names.
    package mutating func revise(_ details: PostDetails, naming people: [AccountName]) {
        (self.details, audience) = (details, audience.naming(people))
        fitTuple()
    }

    package mutating func move(to destination: Destination) {
        (topic, audience, goesToAllMembers) = (destination.topic, destination.audience, destination.goesToAllMembers)
        fitTuple()
    }

    /// Notes that an admin has made the post's topic private. Nothing of this is stored with the post.
    package mutating func limitToTopic() { audience = audience.within(topic) }

    /// Keeps a new version of a remote post from reaching more people than a closed earlier one.
    package mutating func keepReaders(of former: Post) {
        guard former.visibility.isClosed, visibility != former.visibility, visibility != .direct else { return }
        (audience, addressed) = (former.audience, [])
    }
}

extension Post {
    /// The topic of a post whose author chose none: its first `#word`, or else `general`.
    package static func defaultTopic(of message: String) -> String {
        firstWord(of: message) ?? PostTopic.none.text
    }

    /// The first `#word` of a message.
    static func firstWord(of message: String) -> String? {
        for case .hashtag(let word) in MessagePart.parts(of: message) { return String(word) }
        return nil
    }
}
