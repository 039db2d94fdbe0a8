import BlogIndexing
import BlogModel
import ByteCoding
import Federation
import RecordCoding
import Sodium
import TupleSpace

/// The accounts, sessions, tokens and posts that a site has now. After a restore that goes back, it tells who had signed in, and what had been
/// ended or deleted since. A restore makes it from the end of the copied log. Releases before 0.5.0 wrote it to a file, which a restore still reads.
struct LatestState: Equatable, Sendable {
    struct Standing: Equatable, Sendable {
        var role: Account.Role
        var standing: Account.Standing
        var hasAlsoLeft = false
    }

    /// The state has everything that was written until then.
    var time: WallTime
    /// The same as an index of the log; nil before feature level 11.
    var logIndex: UInt64?
    var sessions: [TokenDigest: SessionRecord] = [:]
    /// By account key.
    var accounts: [String: Standing] = [:]
    /// The reasons for suspensions, by account key.
    var reasons: [String: String] = [:]
    /// The tuples with the hashes of passwords, by account key.
    var passwords: [String: [Value]] = [:]
    /// By account key.
    var factors: [String: SecondFactors] = [:]
    /// The digests of all tokens, also of those that belong to sessions.
    var tokens: Set<TokenDigest> = []
    /// The ids of the local posts.
    var packedPosts = PackedIDs()
    /// Nil if `packedPosts` has all of them.
    var older: OlderPosts?
    var lastBackup: Backup?
    var access = SiteAccess.open
    /// The tuples by which people block or mute each other, or block an instance.
    var blocks = CarriedRecords()
    /// The ids under which the blocks of remote actors were sent, by the blocks' fields. Empty before feature level 11.
    var blockIDs: [[Value]: TupleID] = [:]
    /// See `CarriedWithdrawals`. Empty before feature level 11.
    var withdrawals: [OutboxEntry] = []
    /// The rules for instances and remote actors, except those that only allow.
    var rules: [HostRule] = []
    /// The remote actors whom these blocks and rules name.
    var actors: [RemotePerson] = []
    var mailboxes: [AccountName: Mailbox] = [:]
    /// The tuples of moderators' decisions, oldest first.
    var decisions: [[Value]] = []
    /// Pairs of a kind and a value: see `RestoreService.safeguards`.
    var safeguards: [[Value]] = []
    /// Nil in a state of release 0.2.0.
    var rights: CarriedRights?
    /// Nil in a state of release 0.2.0, and if the site has never federated.
    var follows: CarriedFollows?
    /// See `CarriedGroups`. Nil in a state that a server wrote.
    var groups: [[Value]]?
    /// Empty in a state that a server wrote.
    var events: [CarriedEvents.Event] = []

    /// Finds the tuples for `passwords`.
    static let passwordTemplate = PasswordRecord.layout.template()

    init(time: WallTime) { self.time = time }

    /// In ascending order. Each use unpacks all ids, so only a restore should read this.
    var posts: [TupleID] { packedPosts.ids }

    /// The oversized records that were cut or dropped when this state was made or read.
    var leftOut: Set<LeftOutRecords.Entry> { blocks.leftOut.union(rights?.records.leftOut ?? []) }

    // MARK: - As bytes

    static let kind = "latest state 1"
    /// Signs a state that a restore makes. That restore has compared the histories, and a site of release 0.1a has no secret.
    static let keyOfRestores: [UInt8] = [0]

    /// Encodes the state as tuples, each with its length before it. The last one is a signature.
    /// - Parameter secret: the cluster's secret, which a restored site has, too.
    func encoded(_ secret: [UInt8]) -> [UInt8] {
        var writer = ByteWriter()
        func add(_ fields: [Value]) {
            var tuple = ByteWriter()
            Tuple(fields).encode(into: &tuple)
            writer.writePrefixed(tuple.take())
        }
        add([.string(Self.kind), .time(time)])
        if let logIndex { add(LatestStateStamp.fields(logIndex: logIndex)) }
        for session in sessions.values { add([.string("session"), .id(session.id)] + session.fields) }
        for (key, account) in accounts {
            let standing = account.standing.text(hasAlsoLeft: account.hasAlsoLeft)
            add(["account", key, account.role.rawValue, standing].map { .string($0) })
        }
        for (key, reason) in reasons { add(["reason", key, reason].map { .string($0) }) }
        for fields in passwords.values { add([.string("password")] + fields) }
        for record in factors.values { add(record.fields) }
        for token in tokens { add([.string("token"), .string(token.text)]) }
        for record in blocks.all {
            let id: [Value] = blockIDs[record.fields].map { [.id($0)] } ?? []
            add([.string("block")] + record.fields + id)
        }
        for entry in withdrawals { add([.string("withdrawal"), .id(entry.id)] + entry.fields) }
        for rule in rules { add([.string("rule")] + rule.fields) }
        for actor in actors { add([.string("actor")] + actor.fields) }
        for mailbox in mailboxes.values { add(mailbox.fields) }
        for fields in decisions { add(fields) }
        for fields in safeguards { add([.string("safeguard")] + fields) }
        if let lastBackup { add(lastBackup.fields) }
        if access != .open { add(access.fields) }
        for ids in packedPosts.values { add([.string("posts"), ids]) }
        for fields in older?.tuples ?? [] { add(fields) }
        for fields in rights?.tuples ?? [] { add(fields) }
        for fields in follows?.tuples ?? [] { add(fields) }
        if groups != nil { add([.string("groups")]) }
        for fields in groups ?? [] { add([.string("of a group")] + fields) }
        for event in events {
            add([.string("event"), .id(event.stored.id)] + event.stored.tuple.fields)
            for fields in event.answers { add([.string("answer")] + fields) }
        }
        let signature = SHA256.authenticationCode(of: writer.bytes, key: secret)
        add([.string("signature"), .bytes(signature)])
        return writer.take()
    }

    /// Returns nil if the bytes are damaged, or if another site wrote them.
    init?(_ bytes: [UInt8], _ secret: [UInt8]) {
        self.init(time: .epoch)
        var posts: [TupleID] = []
        let isWhole = bytes.withUnsafeBytes { raw -> Bool in
            var reader = ByteReader(raw)
            do throws(MalformedBytes) {
                while !reader.isAtEnd {
                    let start = reader.offset
                    var tuple = ByteReader(try reader.readPrefixed("tuple"))
                    let fields = try Self.fields(from: &tuple)
                    guard fields[0].text == "signature", fields.count == 2 else {
                        guard read(fields, posts: &posts) else { return false }
                        continue
                    }
                    let signature = SHA256.authenticationCode(of: Array(bytes[..<start]), key: secret)
                    return reader.isAtEnd && ConstantTime.areEqual(fields[1].bytes ?? [], signature)
                }
            } catch {
                // The bytes are damaged, so the result is nil.
            }
            return false
        }
        guard isWhole, time > .epoch else { return nil }
        packedPosts = PackedIDs(posts)
    }

    /// The state puts fields before those of a stored tuple, so the result may exceed the limits of a tuple.
    private static func fields(from reader: inout ByteReader) throws(MalformedBytes) -> [Value] {
        var fields: [Value] = []
        for _ in 0..<(try reader.readCount(of: "fields")) { fields.append(try Value(from: &reader)) }
        guard !fields.isEmpty else { throw MalformedBytes("a tuple has no fields", at: reader.offset) }
        return fields
    }

    /// - Returns: false if a later program wrote the tuple, and it cannot be read.
    private mutating func read(_ fields: [Value], posts: inout [TupleID]) -> Bool {
        switch (fields[0].text, fields.count) {
        case (Self.kind, 2): time = fields[1].time ?? .epoch
        case ("log index", 3): logIndex = fields[1].unsigned
        case ("session", 8):
            let stored = StoredTuple(id: fields[1].tupleID ?? .zero, tuple: Tuple(Array(fields[2...])))
            guard let session = SessionRecord(stored) else { return false }
            sessions[session.digest] = session.shortened
        case ("account", 4):
            guard let key = fields[1].text, let role = fields[2].text.flatMap(Account.Role.init),
                let (standing, hasAlsoLeft) = fields[3].text.flatMap(Account.Standing.read)
            else { return false }
            accounts[key] = Standing(role: role, standing: standing, hasAlsoLeft: hasAlsoLeft)
        case ("reason", 3):
            guard let key = fields[1].text else { return false }
            reasons[key] = fields[2].text
        case ("password", 8):
            guard let key = fields[1].text else { return false }
            passwords[key] = Array(fields[1...])
        case ("second factors", 4):
            guard let record = SecondFactors(fields) else { return false }
            factors[record.key] = record
        case ("token", 2):
            guard let digest = fields[1].text.flatMap({ TokenDigest($0) }) else { return false }
            tokens.insert(digest)
        case ("block", 4...5):
            let block = Array(fields[1...3])
            blocks.add(.init(space: BlogSpaces.own, fields: block))
            blockIDs[block] = fields.dropFirst(4).first?.tupleID
        case ("withdrawal", 7):
            let stored = StoredTuple(id: fields[1].tupleID ?? .zero, tuple: Tuple(Array(fields[2...])))
            if let entry = OutboxEntry(stored) { withdrawals.append(entry) }
        case ("rule", 4): if let rule = HostRule(Array(fields[1...])) { rules.append(rule) }
        case ("actor", 4): if let actor = RemotePerson(Array(fields[1...])) { actors.append(actor) }
        case ("mailbox", 4): if let mailbox = Mailbox(fields) { mailboxes[mailbox.name] = mailbox }
        case ("decision", 3): decisions.append(fields)
        case ("safeguard", 3): safeguards.append(Array(fields[1...]))
        case ("backup", 2): lastBackup = Backup(fields)
        case ("access", 2): access = SiteAccess(fields) ?? .closed
        case ("posts", 2): return PackedIDs.unpack(fields[1], into: &posts)
        case ("older posts", 4):
            guard let below = fields[1].tupleID, let count = fields[2].int, let since = fields[3].time else {
                return false
            }
            older = OlderPosts(below: below, count: count, since: since)
        case ("removed posts", 2):
            guard var known = older.take(), PackedIDs.unpack(fields[1], into: &known.removed) else { return false }
            older = known
        case ("rights", 1): rights = CarriedRights()
        case ("groups", 1): groups = []
        case ("of a group", 2...): groups?.append(Array(fields[1...]))
        case ("event", 3...):
            events.append(.init(stored: StoredTuple(id: fields[1].tupleID ?? .zero, tuple: Tuple(Array(fields[2...])))))
        case ("answer", 2...) where !events.isEmpty: events[events.count - 1].answers.append(Array(fields[1...]))
        case ("follows", 1): follows = CarriedFollows()
        default: return rights?.read(fields) == true || follows?.read(fields) == true
        }
        return true
    }
}

extension LatestState {
    /// Replaces the sessions, the accounts and the access by those of the index.
    mutating func update(from index: BlogIndex.State) {
        sessions = index.accounts.mapSessions(\.shortened)
        access = index.members.access
        accounts = index.accounts.byKeyWithDeleted.mapValues {
            Standing(role: $0.role, standing: $0.standing, hasAlsoLeft: $0.hasAlsoLeft)
        }
    }
}

extension SessionRecord {
    /// Release 0.3.0 limited the name of a program only in characters, and one character can have any number of bytes.
    fileprivate var shortened: SessionRecord {
        var session = self
        session.application = UndoneAction.shortened(application)
        return session
    }
}
