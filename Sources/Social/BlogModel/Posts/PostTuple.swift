import BlogText
import RecordCoding
import TupleSpace

/// The two tuples that can store a post.
///
/// - A *plain* tuple `(user, topic, message)` is in `blog`, where any client can write and read it. Its details are a `Fact` of their own.
/// - A *full* tuple `(user, topic, message, id, map)` is in `limited`, where only servers write. Its map has everything that decides who
///   reads the post, so that no server ever shows it too early.
///
/// A post is plain if every client may have its text. An edit can make it full, and it never becomes plain again. Transactions find tuples by
/// their content, so a decoded post must encode to the same fields.
package enum PostTuple {
    enum Form: Hashable, Sendable {
        case plain
        /// The tuple's id is zero until it is written. The post has another id if it was imported, restored or plain before.
        case full(TupleID)
    }

    package enum PlainColumn: Int, CaseIterable { case author, topic, message }
    package static let plainLayout = RecordLayout<PlainColumn>(
        nil, in: BlogSpaces.posts, limits: .owner(.full, .share), onAccountDeletion: .remove(whereNamedIn: [.author]),
        afterRestore: .fromLatestState)

    package enum Column: Int, CaseIterable { case author, topic, message, id, map }
    package static let layout = RecordLayout<Column>(
        nil, in: BlogSpaces.limited, limits: .servers(.full, .share),
        onAccountDeletion: .remove(whereNamedIn: [.author]), afterRestore: .fromLatestState
    )

    /// Finds full tuples.
    package static let template = layout.template()

    /// Finds the post with this id, if its tuple has another id.
    package static func template(called id: TupleID) -> Template { layout.template([.id: .id(id)]) }

    /// Fails if a post has this id already.
    package static func stepToRequireUnused(_ id: TupleID) -> Transaction.Step {
        .absent(space: layout.space, .init(template(called: id)))
    }

    /// Finds the posts of both forms.
    /// - Parameter author: nil for everybody's.
    package static func templates(by author: AccountName? = nil) -> [(space: String, template: Template)] {
        let name = author.map { Value.name($0) }
        return [
            (BlogSpaces.posts, plainLayout.template([.author: name])),
            (BlogSpaces.limited, layout.template([.author: name])),
        ]
    }

    package static func plain(user: String, topic: String, message: String) -> Tuple {
        Tuple(
            plainLayout.fields {
                switch $0 {
                case .author: .string(user)
                case .topic: .string(topic)
                case .message: .string(message)
                }
            })
    }

    /// Prepares a tuple for import. A post's message is cleaned up, as if its author had posted it here. Other tuples stay as they are.
    package static func cleaned(_ tuple: Tuple) -> Tuple {
        guard let post = Post(StoredTuple(id: .zero, tuple: tuple)) else { return tuple }
        return plain(user: post.user.text, topic: post.topic.text, message: PostRules.plain(message: post.message))
    }
}

// MARK: - Decoding

extension Post {
    /// Reads a plain tuple. Nil if it is not three strings: any program may write to the space.
    package init?(_ stored: StoredTuple) {
        guard let row = PostTuple.plainLayout.row(stored.tuple.fields), let user = row[.author].name,
            case .string(let topic) = row[.topic], case .string(let message) = row[.message]
        else { return nil }
        self.init(id: stored.id, user: user, topic: PostTopic(topic), message: message)
    }

    package init?(_ stored: StoredTuple, in space: String) {
        if space == BlogSpaces.limited { self.init(full: stored.tuple.fields, stored.id) } else { self.init(stored) }
    }

    init?(full fields: [Value], _ tuple: TupleID) {
        guard let row = PostTuple.layout.row(fields), let user = row[.author].name, let topic = row[.topic].text,
            let message = row[.message].text, let id = row[.id].tupleID, let entries = row[.map].entries,
            let visibility = Visibility(rawValue: entries["visibility"]?.text ?? Visibility.public.rawValue)
        else { return nil }
        self.init(id: id == .zero ? tuple : id, user: user, topic: PostTopic(topic), message: message)
        storage = .full(tuple)
        details = PostDetails(entries, isRemote: entries["uri"] != nil, mayBeEvent: true)
        let (isLocal, people) = (entries["local"] == .bool(true), entries.names("audience"))
        let group = isLocal && self.topic.isGroup ? self.topic : nil
        audience = Audience(visibility, isMembersOnly: isLocal, privateTopic: group, people: people)
        if !visibility.isClosed { addressed = people }
        goesToAllMembers = isLocal && entries["home"] == .bool(true)
        if entries["shared"] == .bool(true) { remoteFollowers = entries.names("addressees") }
        isBackfilled = entries["old"] == .bool(true)
        remote = RemoteOrigin(entries)
    }

}

// MARK: - Encoding

extension Post {
    package var isPlain: Bool { storage == .plain }

    package var space: String { isPlain ? BlogSpaces.posts : BlogSpaces.limited }

    package var tupleID: TupleID { if case .full(let tuple) = storage { tuple } else { id } }

    /// False for a post that was in another tuple before.
    package var isNew: Bool {
        // A remote post that arrived after its replies has an id below theirs, and not that of its tuple.
        tupleID == id || remote != nil && !isBackfilled
    }

    /// The fields of the post's tuple.
    package var fields: [Value] {
        if isPlain { return PostTuple.plain(user: user.text, topic: topic.text, message: message).fields }
        let more = Value.map([
            "visibility": visibility == .public ? nil : .string(visibility.rawValue),
            "audience": .names(audience.people + addressed), "old": isBackfilled ? .bool(true) : nil,
            "shared": remoteFollowers == nil ? nil : .bool(true), "addressees": .names(remoteFollowers ?? []),
        ])
        let map = detailsAndLimits.adding((more.entries ?? []) + (remote?.entries ?? []))
        return PostTuple.layout.fields {
            switch $0 {
            case .author: .name(user)
            case .topic: .string(topic.text)
            case .message: .string(message)
            case .id: tupleID == id ? .int(0) : .id(id)
            case .map: map
            }
        }
    }

    /// The tuple beside a plain one that has its details; nil if it needs none.
    package var separateDetails: Value? { isPlain && details != PostDetails() ? details.value : nil }

    /// Keeps this version in the post's history.
    package var stepToKeepVersion: Transaction.Step {
        let fields = FactKind.edit.fields(
            by: user, [.post: .id(id), .formerMessage: .string(message), .map: detailsAndLimits])
        return .write(fields, to: BlogSpaces.relations)
    }

    /// The fields of a full tuple that names the post's id, so that they can be written again or kept elsewhere.
    var fieldsOfCopy: [Value] {
        var copy = self
        copy.storage = .full(.zero)
        return copy.fields
    }

    /// Makes this post the next content of another post's tuple.
    package mutating func takePlace(of former: Post) { (id, storage) = (former.id, former.storage) }

    /// Makes this post a new one, which gets the id of its new tuple.
    package mutating func forgetPlace() { (id, storage) = (.zero, isPlain ? .plain : .full(.zero)) }

    /// For a post that the policy of `blog` would refuse, so that a server must write it.
    package mutating func requireFullTuple() { if isPlain { storage = .full(.zero) } }

    /// Clients of `blog` know no audience, and would show a text that a warning hides. And the index reads a plain tuple before its details.
    mutating func fitTuple() {
        let isForAll = audience.choice == .public() && remote == nil && !isBackfilled
        let isSimple =
            details.warning.isEmpty && details.event == nil && details.news == nil && !details.changesNames(in: message)
        if !isForAll || !isSimple || ClubLimits.excess(of: details) != nil { requireFullTuple() }
    }

    private var detailsAndLimits: Value { details.value(for: audience, goesToAllMembers: goesToAllMembers) }
}

extension PostDetails {
    /// The map of these details, with the flags of an audience that are stored among them.
    func value(for audience: Audience, goesToAllMembers: Bool = false) -> Value {
        let flags = Value.map(["local": audience.storedLimit, "home": goesToAllMembers ? .bool(true) : nil])
        return value.adding(flags.entries ?? [])
    }
}

/// The audience of a scheduled post.
extension Audience {
    /// Reads the author's choice, whose limit is stored among the details.
    init(_ visibility: Visibility, storedWith details: [Value.MapEntry]) {
        self = Audience(visibility).keptOnSite(if: details["local"] == .bool(true))
    }

    /// Reads a decided audience. One that cannot be read is for the author alone.
    init(stored: Value) {
        let entries = stored.entries ?? []
        self = Audience(entries["visibility"]?.text.flatMap(Visibility.init) ?? .direct, storedWith: entries)
            .within(entries["topic"]?.text.map { PostTopic($0) }).naming(entries.names("people"))
    }

    var value: Value {
        .map([
            "visibility": .string(visibility.rawValue), "local": storedLimit,
            "topic": privateTopic.map { .string($0.text) }, "people": .names(people),
        ])
    }

    fileprivate var storedLimit: Value? { isMembersOnly ? .bool(true) : nil }
}

extension Value {
    /// Nil for an empty list, which no map stores.
    fileprivate static func names(_ names: [AccountName]) -> Value? {
        names.isEmpty ? nil : .list(names.map { .name($0) })
    }

    /// This map with further entries.
    func adding(_ more: [MapEntry]) -> Value {
        if more.isEmpty { return self }
        return .map(((entries ?? []) + more).sorted { $0.key.utf8.lexicographicallyPrecedes($1.key.utf8) })
    }
}

extension [Value.MapEntry] {
    fileprivate func names(_ key: String) -> [AccountName] {
        if case .list(let names)? = self[key] { names.compactMap(\.name) } else { [] }
    }
}
