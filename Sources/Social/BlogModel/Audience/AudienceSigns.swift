import BlogText

/// Everything that has a say in who reads a post. `Destination.init` weighs these signs.
package struct AudienceSigns: Sendable {
    /// A topic, with the author's rights there.
    package struct Topic: Equatable, Sendable {
        /// A private topic has the same spelling in all signs.
        package var name: PostTopic
        package var isPrivate: Bool
        package var mayPost: Bool
        package var readers: TopicPeople
        /// Whether this is a group that all members of the site may read.
        package var isOpenGroup = false
        /// Whether the author knows the topic from a membership, which may have ended.
        package var wasMember = false

        package init(_ name: PostTopic, isPrivate: Bool = false, mayPost: Bool = true, readers: [AccountName] = []) {
            self.name = name
            self.isPrivate = isPrivate
            self.mayPost = mayPost
            self.readers = TopicPeople(readers)
        }

        var isGroup: Bool { name.isGroup }
    }

    /// A post that the new one replies to or quotes.
    package struct Related: Sendable {
        package var author: AccountName
        package var audience: Audience
        package var topic: Topic
        /// Whether it went to all members, where only owners post, and the new post's author is none.
        package var isAnnouncement = false

        var visibility: Visibility { audience.visibility }

        package init(by author: AccountName, for audience: Audience, in topic: Topic) {
            self.author = author
            self.audience = audience
            self.topic = topic
        }
    }

    /// A word that names one of the author's groups, but chooses none.
    package struct Doubt: Equatable, Sendable {
        let sign: String
        let word: String
        /// What the author types to post in the group.
        let address: String
        let isOrdinary: Bool
        let isOpenGroup: Bool

        package init(_ word: GroupWord, naming group: TopicState, among names: GroupNames) {
            (sign, self.word, address) = (word.sign, word.name, "!" + names.name(of: group.label))
            (isOrdinary, isOpenGroup) = (word.form == .ordinary, group.isOpen)
        }
    }

    // The author's choices.
    package var author: AccountName
    package var choice: Audience
    package var chosenTopic: Topic?

    // The text.
    /// The private topics that the text names, among those that the author may know.
    package var namedTopics: [Topic] = []
    /// Whether a group's name begins the text or has a line of its own, so that it is no part of a sentence.
    package var addressesGroup = false
    package var doubts: [Doubt] = []
    /// A mention that reaches nobody.
    package var unknownName: AccountName?
    /// The first hashtag that is no private topic.
    package var hashtag: Topic?
    package var mentioned: [AccountName] = []

    // Other posts.
    package var parent: Related?
    /// See `Draft.reachesParent`.
    package var reachesParent = true
    package var quoted: Related?
    /// See `Draft.isStored` and `Draft.decided`.
    package var isStored = false
    package var decided: Audience?
    /// The private topic of `decided`, as it is now.
    package var decidedTopic: Topic?
    /// An imported post is sent to nobody, and a name in it may belong to somebody else here.
    package var isImported = false

    // The site.
    package var defaultTopic = Topic(.none)
    package var access = SiteAccess.open
    /// Whether the author's posts for members go to the Home of all of them.
    package var reachesAllMembers = false
    package var federates = false

    package init(by author: AccountName, choosing choice: Audience) {
        self.author = author
        self.choice = choice
    }
}
