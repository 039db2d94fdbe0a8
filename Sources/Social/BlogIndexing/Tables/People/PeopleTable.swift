import BlogModel
import TupleSpace

/// Everybody who has an account, wrote a post, or is named in a tuple, each with a number and a `BlogIndex.Person`.
///
/// Other tables name people by these numbers. Only this table changes a person, and it keeps three invariants:
///
/// - A number is valid until the server stops. It outlasts a restart only if a stored row uses it: see `PersonNames`.
/// - `Person.following` is the inverse of `FollowerTable`, and `Person.followed` has the numbers of those names.
///   `Person.topics` is the inverse of `TopicFollowerTable`.
/// - A person's stored lists and counts equal those in `PersonTables`. Notifications are copied there before a save.
///
/// A person is large, so a question about one field has a method that copies nothing else. For an unknown name, these
/// methods answer as for somebody who has done nothing.
package final class PeopleTable: IndexTable {
    /// By number. A free number has a blank person.
    @exclusivity(unchecked) private var rows: [BlogIndex.Person] = []
    @exclusivity(unchecked) private var numbers: [AccountName: PersonID] = [:]
    private let names: PersonNames
    private let stored: PersonTables
    private let followers: FollowerTable
    private let repeated: RepeatedFacts
    let topicFollowers = TopicFollowerTable()

    init(names: PersonNames, stored: PersonTables, followers: FollowerTable, repeated: RepeatedFacts) {
        self.names = names
        self.stored = stored
        self.followers = followers
        self.repeated = repeated
    }

    // MARK: - Reading

    /// Do not keep the result while the person changes: the change would copy a collection.
    subscript(person: PersonID) -> BlogIndex.Person { @inline(__always) get { rows[person.index] } }

    /// In the order of their numbers. Like `count` and `ids`, this includes the free numbers.
    package var all: [BlogIndex.Person] { rows }
    var count: Int { rows.count }
    var ids: some Sequence<PersonID> { rows.indices.lazy.map(PersonID.init(index:)) }

    package func number(of name: AccountName) -> PersonID? { numbers[name] }
    package func name(of person: PersonID) -> AccountName { rows[person.index].name }

    /// The number of the person's posts that were written for visitors. This copies no row.
    func publishedPosts(of person: PersonID) -> Int {
        rows[person.index].posts.count - rows[person.index].unpublishedPosts
    }

    package func posts(by name: AccountName) -> StoredList { numbers[name].map { self[$0].posts } ?? .empty }
    package func hasPosts(by name: AccountName) -> Bool { numbers[name].map { !self[$0].posts.isEmpty } ?? false }
    package func directs(of name: AccountName) -> StoredList { numbers[name].map { self[$0].directs } ?? .empty }

    /// Whether somebody has liked or boosted a post.
    package func hasReacted(_ name: AccountName) -> Bool {
        numbers[name].map { !self[$0].favourites.isEmpty || !self[$0].boosts.isEmpty } ?? false
    }

    func follows(_ person: PersonID, _ other: AccountName) -> Bool { self[person].following[other] != nil }
    func mutes(_ person: PersonID, _ other: AccountName) -> Bool { self[person].muted[other] != nil }
    func blocks(_ person: PersonID, _ other: AccountName) -> Bool { self[person].blocked[other] != nil }

    package func follows(_ name: AccountName, _ other: AccountName) -> Bool {
        numbers[name].map { follows($0, other) } ?? false
    }
    package func mutes(_ name: AccountName, _ other: AccountName) -> Bool {
        numbers[name].map { mutes($0, other) } ?? false
    }
    package func blocks(_ name: AccountName, _ other: AccountName) -> Bool {
        numbers[name].map { blocks($0, other) } ?? false
    }
    package func blocksAnybody(_ name: AccountName) -> Bool { numbers[name].map { !self[$0].blocked.isEmpty } ?? false }

    /// The people whom somebody follows, each with the id of the follow.
    package func followed(by name: AccountName) -> [AccountName: TupleID] {
        numbers[name].map { self[$0].following } ?? [:]
    }

    /// The keys of the topics that somebody follows, each with the id of the tuple.
    package func topics(followedBy name: AccountName) -> [String: TupleID] {
        numbers[name].map { self[$0].topics } ?? [:]
    }

    /// By tuple id.
    package func records(_ kind: PersonalRecord.Kind, of name: AccountName) -> [TupleID: PersonalRecord] {
        numbers[name].flatMap { self[$0].records[kind] } ?? [:]
    }

    // MARK: - Adding people and their posts

    /// Returns the number of a name, which gets one if it is new.
    func register(_ name: AccountName) -> PersonID {
        if let number = numbers[name] { return number }
        let number = names.add(name)
        numbers[name] = number
        let person = stored.person(name, numbered: number, isNew: true)
        if number.index < rows.count { rows[number.index] = person } else { rows.append(person) }
        // A name can have followers before it has a number.
        for follower in followers.names(of: name) {
            if let follower = numbers[follower] { rows[follower.index].followed.append(number) }
        }
        return number
    }

    func list(post: TupleID, by person: PersonID, isPresent: Bool) {
        if rows[person.index].posts.set(post, isPresent: isPresent) { names.use(person, isPresent: isPresent) }
    }

    /// - Parameter person: the sender or a recipient.
    func list(direct post: TupleID, for person: PersonID, isPresent: Bool) {
        if rows[person.index].directs.set(post, isPresent: isPresent) { names.use(person, isPresent: isPresent) }
    }

    func list(boost: TupleID, by person: PersonID, isPresent: Bool) {
        rows[person.index].boosts.set(boost, isPresent: isPresent)
    }

    func list(favourite: TupleID, by person: PersonID, isPresent: Bool) {
        rows[person.index].favourites.set(favourite, isPresent: isPresent)
    }

    func list(bookmark: TupleID, by person: PersonID, isPresent: Bool) {
        rows[person.index].bookmarks.set(bookmark, isPresent: isPresent)
    }

    func countClosedPosts(_ step: Int, of person: PersonID) {
        rows[person.index].closedPosts += step
        stored.countClosedPosts(step, of: person)
    }

    func countUnpublishedPosts(_ step: Int, of person: PersonID) {
        rows[person.index].unpublishedPosts += step
        stored.countUnpublishedPosts(step, of: person)
    }

    // MARK: - Changing relationships and records

    /// Changes a follow here and in `FollowerTable`.
    /// - Parameter id: the tuple that counts; nil removes the follow.
    func setFollow(of other: AccountName, by name: AccountName, to id: TupleID?) {
        let row = register(name).index
        followers.set(follower: name, of: other, to: id)
        if let id {
            let isNew = rows[row].following.updateValue(id, forKey: other) == nil
            if isNew, let number = numbers[other] { rows[row].followed.append(number) }
        } else {
            rows[row].following[other] = nil
            if let number = numbers[other] { rows[row].followed.removeAll { $0 == number } }
        }
    }

    func reserveFollows(_ count: Int, by person: PersonID) { rows[person.index].following.reserveCapacity(count) }

    /// Adds a follow while the index is loaded. The caller must add it to `FollowerTable`, which is faster in bulk.
    /// - Returns: false if the person has this follow already. Then nothing changes.
    func load(follow id: TupleID, of other: PersonID, by person: PersonID) -> Bool {
        let name = names[other]
        if let former = rows[person.index].following.updateValue(id, forKey: name) {
            rows[person.index].following[name] = former
            return false
        }
        rows[person.index].followed.append(other)
        return true
    }

    func change(mute other: AccountName, _ id: TupleID, by person: PersonID, isPresent: Bool) {
        let (key, former) = (RepeatedFacts.Key(.mute, by: names[person], other.text), self[person].muted[other])
        rows[person.index].muted[other] = repeated.change(key, id, isPresent: isPresent, former: former)
    }

    /// Hides a mute that has ended, or shows it again: see `MuteIndexer`.
    func set(mute other: AccountName, _ id: TupleID?, by person: PersonID) { rows[person.index].muted[other] = id }

    func change(block other: AccountName, _ id: TupleID, by person: PersonID, isPresent: Bool) {
        let (key, former) = (RepeatedFacts.Key(.block, by: names[person], other.text), self[person].blocked[other])
        rows[person.index].blocked[other] = repeated.change(key, id, isPresent: isPresent, former: former)
    }

    /// - Parameter topic: the topic's key.
    func change(followedTopic topic: String, _ id: TupleID, by person: PersonID, isPresent: Bool) {
        let (key, former) = (RepeatedFacts.Key(.topic, by: names[person], topic), self[person].topics[topic])
        guard !isPresent || self[person].topics.count < BlogLimits.followedTopics || former != nil else { return }
        rows[person.index].topics[topic] = repeated.change(key, id, isPresent: isPresent, former: former)
        topicFollowers.set(follower: name(of: person), of: topic, isPresent: self[person].topics[topic] != nil)
    }

    func change(blockedHost host: String, _ id: TupleID, by person: PersonID, isPresent: Bool) {
        rows[person.index].blockedHosts.change(host, id, isPresent: isPresent)
    }

    func change(_ record: PersonalRecord, _ id: TupleID, by person: PersonID, isPresent: Bool) {
        rows[person.index].records[record.kind, default: [:]][id] = isPresent ? record : nil
    }

    // MARK: - Changing notifications

    /// - Parameter change: must not use this table.
    func changeAttention(of person: PersonID, _ change: (inout BlogIndex.Attention) -> Void) {
        change(&rows[person.index].attention)
    }

    /// - Parameter change: must not use this table.
    func changeNotifications<Result>(of person: PersonID, _ change: (inout NotificationList) -> Result) -> Result {
        change(&rows[person.index].notifications)
    }

    /// - Parameter kind: nil for all notifications with this id.
    func withdraw(_ id: NotificationID, only kind: NotificationKind?, from person: PersonID) {
        if rows[person.index].notifications.remove(id, only: kind) {
            rows[person.index].attention.noteWithdrawal(of: id)
        }
    }

    func clearNotifications(of person: PersonID, upTo id: NotificationID) { rows[person.index].clearedUpTo = id }

    func change(dismissed id: NotificationID, by person: PersonID, isPresent: Bool) {
        if isPresent { rows[person.index].dismissed.insert(id) } else { rows[person.index].dismissed.remove(id) }
    }

    // MARK: - The index file

    /// Copies the changes of a person's notifications to the stored table.
    func saveNotifications(of person: PersonID) {
        guard let id = self[person].notifications.unsavedFrom else { return }
        rows[person.index].notifications.markSaved()
        names.use(person, times: stored.notifications.copy(self[person].notifications, of: person, from: id))
    }

    /// Fills the empty table from the file.
    func reopen() {
        for name in names.reopen() {
            let number = PersonID(index: rows.count)
            rows.append(stored.person(name ?? "", numbered: number, isNew: name == nil))
            if let name { numbers[name] = number }
        }
        let lists = stored.notifications.lists(hasName: ids.map { numbers[name(of: $0)] == $0 })
        for (row, list) in lists.enumerated() { rows[row].notifications = list }
    }
}
