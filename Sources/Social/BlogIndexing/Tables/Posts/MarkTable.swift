import BlogModel
import TupleSpace

/// The facts in `BlogSpaces.relations` about each post, found by the post. All of it is in one table, because most
/// posts have little.
///
/// Any program may write several tuples that say the same, or claims that contradict each other. The latest one counts. If it is removed, the one
/// before it counts again, so that all servers agree, however long each has run.
@usableFromInline package struct MarkTable {
    /// The facts that anybody may state about a post.
    @usableFromInline package enum Kind: UInt32 {
        case favourite, boost
        /// The post names this user, who was notified.
        case mention
        /// The user withdrew a post of theirs that this one quotes.
        case withdrawal
        /// The post has this reply. It belongs to no person.
        case reply
    }

    /// The metadata that only a post's author may state. Anybody may write such tuples about any post, so the table
    /// also has the claims of others.
    enum Claim: UInt32 {
        case parent, details, quoted, quotePolicy
        /// An earlier version of the post. There may be several.
        case edit
    }

    /// 20 bytes. With two 64-bit members, a row would take 24.
    private struct Row: FlatRow {
        struct Key: FlatKey {
            /// The post.
            @FlatID var id: TupleID
            var tag: UInt32
            /// 0 if there is at most one row for the post and the tag.
            @FlatID var tuple: TupleID

            static func < (one: Self, other: Self) -> Bool {
                if one.id != other.id { return one.id < other.id }
                return one.tag != other.tag ? one.tag < other.tag : one.tuple < other.tuple
            }
        }

        private var post: Halves
        /// The kind and the person: see `tag(_:by:)`.
        var tag: UInt32
        private var tuple: Halves

        init(_ post: TupleID, _ tag: UInt32, _ id: TupleID) {
            self.post = Halves(post)
            self.tag = tag
            tuple = Halves(id)
        }

        /// The id of the tuple; for replies, that of the reply.
        var id: TupleID { tuple.id }
        var key: Key { Key(id: post.id, tag: tag, tuple: MarkTable.hasMany(tag) ? id : .zero) }
    }

    private static let personBits: UInt32 = 28
    private static var lastPerson: PersonID { PersonID(rawValue: 1 << personBits - 1) }
    private static let isMark: UInt32 = 1 << 31

    /// Claims come first, sorted by person, so that the claims of the author are side by side.
    private static func tag(_ claim: Claim, by person: PersonID) -> UInt32 {
        UInt32(person.rawValue) << 3 | claim.rawValue
    }
    private static func tag(_ kind: Kind, by person: PersonID) -> UInt32 {
        isMark | kind.rawValue << personBits | UInt32(person.rawValue)
    }

    private static func hasMany(_ tag: UInt32) -> Bool {
        tag & isMark == 0 ? tag & 7 == Claim.edit.rawValue : tag == Self.tag(.reply, by: .zero)
    }

    /// An earlier tuple of a row.
    private struct Earlier: FlatRow, FlatKey {
        var row: Row.Key
        @FlatID var id: TupleID

        var key: Self { self }

        static func < (one: Self, other: Self) -> Bool {
            one.row != other.row ? one.row < other.row : one.id < other.id
        }
    }

    private let rows = StoredTable<Row>()
    /// The earlier tuples of rows that have several. Our own servers write no such tuples, so there are few.
    private let earlier = StoredTable<Earlier>()

    var isEmpty: Bool { rows.isEmpty }

    /// Whether anything is known about a post.
    func contains(_ post: TupleID) -> Bool {
        var isPresent = false
        forEach(from: 0, to: .max, of: post) { _ in
            isPresent = true
            return false
        }
        return isPresent
    }

    private func forEach(
        from first: UInt32, to last: UInt32, of post: TupleID, below: TupleID? = nil, newestFirst: Bool = false,
        _ visit: (Row) -> Bool
    ) {
        guard below != .zero else { return }
        rows.forEach(
            from: .init(id: post, tag: first, tuple: .zero),
            to: .init(id: post, tag: last, tuple: below?.previous ?? .max), descending: newestFirst, visit)
    }

    /// The tuple that counted before a change, and the one that counts now.
    typealias Change = (former: TupleID?, now: TupleID?)

    /// Adds a tuple, or removes it.
    @discardableResult
    private func change(_ row: Row, isPresent: Bool) -> Change {
        let (key, id) = (row.key, row.id)
        if isPresent {
            guard let former = rows.set(row) else { return (nil, id) }
            if former.id > id { rows.set(former) }
            if former.id != id { earlier.set(Earlier(row: key, id: min(former.id, id))) }
            return (former.id, max(former.id, id))
        }
        guard let known = rows[key]?.id else { return (nil, nil) }
        guard known == id else {
            earlier.remove(Earlier(row: key, id: id))
            return (known, known)
        }
        guard let next = newestEarlier(key) else {
            rows.remove(key)
            return (known, nil)
        }
        earlier.remove(Earlier(row: key, id: next))
        rows.set(Row(key.id, key.tag, next))
        return (known, next)
    }

    private func newestEarlier(_ key: Row.Key) -> TupleID? {
        var newest: TupleID?
        earlier.forEach(from: Earlier(row: key, id: .zero), to: Earlier(row: key, id: .max), descending: true) { row in
            newest = row.id
            return false
        }
        return newest
    }

    // MARK: - Marks

    /// The id of the tuple with a person's mark.
    func id(of kind: Kind, by person: PersonID, on post: TupleID) -> TupleID? {
        rows[.init(id: post, tag: Self.tag(kind, by: person), tuple: .zero)]?.id
    }

    /// Adds a mark, or removes it. The mark stays if another tuple states the same.
    @discardableResult
    func set(_ kind: Kind, _ id: TupleID, by person: PersonID, on post: TupleID, isPresent: Bool) -> Change {
        change(Row(post, Self.tag(kind, by: person), id), isPresent: isPresent)
    }

    package func count(_ kind: Kind, on post: TupleID) -> Int {
        let end = Self.tag(kind, by: Self.lastPerson)
        return rows.count(
            from: .init(id: post, tag: Self.tag(kind, by: .zero), tuple: .zero),
            to: .init(id: post, tag: end, tuple: .max))
    }

    /// The people who marked a post, each with the id of the tuple.
    package func all(_ kind: Kind, on post: TupleID) -> [(person: PersonID, id: TupleID)] {
        var marks: [(PersonID, TupleID)] = []
        let end = Self.tag(kind, by: Self.lastPerson)
        forEach(from: Self.tag(kind, by: .zero), to: end, of: post) { row in
            marks.append((PersonID(index: Int(row.tag & (1 << Self.personBits - 1))), row.id))
            return true
        }
        return marks
    }

    // MARK: - Replies

    func set(reply: TupleID, to post: TupleID, isPresent: Bool) {
        set(.reply, reply, by: .zero, on: post, isPresent: isPresent)
    }

    /// Calls `visit` with the replies to a post, as their authors claim, until it returns false.
    /// - Parameter below: only replies with lower ids.
    package func forEachReply(to post: TupleID, below: TupleID? = nil, newestFirst: Bool, _ visit: (TupleID) -> Bool) {
        let tag = Self.tag(.reply, by: .zero)
        forEach(from: tag, to: tag, of: post, below: below, newestFirst: newestFirst) { visit($0.id) }
    }

    // MARK: - Claims

    /// The tuple with a person's claim about a post.
    /// - Parameter claim: any but `edit`, because there may be several edits.
    func value(of claim: Claim, by person: PersonID, on post: TupleID) -> TupleID? {
        rows[.init(id: post, tag: Self.tag(claim, by: person), tuple: .zero)]?.id
    }

    /// Calls `visit` with the tuples of a person's claims about a post. There may be thousands of edits, so it gets only the newest.
    func forEachClaim(by person: PersonID, on post: TupleID, _ visit: (Claim, TupleID) -> Void) {
        var isEdited = false
        forEach(from: Self.tag(.parent, by: person), to: Self.tag(.edit, by: person), of: post) { row in
            guard let claim = Claim(rawValue: row.tag & 7), claim != .edit else {
                isEdited = true
                return false
            }
            visit(claim, row.id)
            return true
        }
        guard isEdited else { return }
        forEachEdit(by: person, on: post, newestFirst: true) { edit in
            visit(.edit, edit)
            return false
        }
    }

    /// Calls `visit` with a person's edits of a post, until it returns false.
    func forEachEdit(by person: PersonID, on post: TupleID, newestFirst: Bool, _ visit: (TupleID) -> Bool) {
        let tag = Self.tag(.edit, by: person)
        forEach(from: tag, to: tag, of: post, newestFirst: newestFirst) { visit($0.id) }
    }

    /// Adds a tuple with a claim, or removes it.
    @discardableResult
    func set(_ claim: Claim, _ id: TupleID, by person: PersonID, on post: TupleID, isPresent: Bool) -> Change {
        change(Row(post, Self.tag(claim, by: person), id), isPresent: isPresent)
    }
}
