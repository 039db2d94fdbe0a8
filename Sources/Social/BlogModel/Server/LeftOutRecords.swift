import Synchronization
import TupleSpace

/// The stored records that this server has left out since its start, because they are too large or cannot be used. The server's log and the
/// admins' first page name them. Reporting is quick, so it is safe under the index's lock.
package final class LeftOutRecords: Sendable {
    package enum Place: String, Sendable {
        case index = "the index"
        case page = "a page"
        case latestState = "the latest state"
        case restore = "the restore"
        case job = "background work"
    }

    /// Stands for all records of one kind and owner.
    package struct Entry: Hashable, Comparable, Sendable {
        package var kind: String
        /// Empty for records of the site itself.
        package var owner: String
        package var place: Place

        package init(_ kind: String, of owner: AccountName?, from place: Place) {
            (self.kind, self.owner, self.place) = (printable(kind), printable(owner?.text ?? ""), place)
        }

        init(_ fields: [Value], in space: String, from place: Place) {
            let (kind, owner) = describe(fields, in: space)
            self.init(kind, of: owner, from: place)
        }

        /// For example `preferences (@bob)`.
        package static func label(_ kind: String, of owner: String) -> String {
            owner.isEmpty ? kind : "\(kind) (@\(owner))"
        }

        package static func < (one: Self, other: Self) -> Bool { (one.owner, one.kind) < (other.owner, other.kind) }
    }

    /// One member's records must not hide those of others.
    static let limits = (entries: 1_000, perOwner: 20, nameBytes: 100)

    private let write: @Sendable (String) -> Void
    private let entries = Mutex<(byOwner: [String: Set<Entry>], count: Int)>(([:], 0))

    init(_ write: @escaping @Sendable (String) -> Void) { self.write = write }

    package var all: [Entry] {
        entries.withLock { $0.byOwner.values.flatMap { $0 } }.sorted()
    }

    /// - Parameter kind: the record's tag, or a noun such as "post".
    package func report(_ kind: String, of owner: AccountName?, id: TupleID? = nil, from place: Place) {
        let entry = Entry(kind, of: owner, from: place)
        let number = entries.withLock { entries -> Int? in
            guard entries.count < Self.limits.entries, entries.byOwner[entry.owner]?.count ?? 0 < Self.limits.perOwner,
                entries.byOwner[entry.owner, default: []].insert(entry).inserted
            else { return nil }
            entries.count += 1
            return entries.count
        }
        guard let number else { return }
        let whose = entry.owner.isEmpty ? "" : " of \(entry.owner)"
        let tuple = id.map { " (tuple \($0))" } ?? ""
        write(
            "left a record \"\(entry.kind)\"\(whose)\(tuple) out of \(place.rawValue): it is beyond a limit, or unusable"
        )
        if number == Self.limits.entries { write("further records that are left out are not reported until a restart") }
    }

    /// Reports a tuple without quoting its content.
    package func report(_ fields: [Value], in space: String, id: TupleID? = nil, from place: Place) {
        let (kind, owner) = Self.describe(fields, in: space)
        report(kind, of: owner, id: id, from: place)
    }

    /// Does the work for one record of many. If the cluster refuses it, the record is reported, so that the others get their turn.
    /// - Returns: false if it was left out.
    /// - Throws: errors that would hit the other records, too, such as `no-leader`.
    @discardableResult
    package func skipIfRefused(
        _ kind: String, of owner: AccountName?, id: TupleID? = nil, from place: Place, _ work: () async throws -> Void
    ) async throws -> Bool {
        do {
            try await work()
            return true
        } catch let failure as Failure where failure.isRefusal {
            report(kind, of: owner, id: id, from: place)
            return false
        }
    }

    package static func describe(_ fields: [Value], in space: String) -> (kind: String, owner: AccountName?) {
        switch space {
        case BlogSpaces.posts, BlogSpaces.limited: ("post", fields.first?.name)
        case BlogSpaces.own, BlogSpaces.relations: (fields.first?.text ?? space, fields.dropFirst().first?.name)
        default: (Records.shape(of: fields, in: space)?.tag ?? space, nil)
        }
    }

    /// A bad record may have anything in any field.
    private static func printable(_ text: String) -> String {
        String(decoding: text.utf8.prefix(limits.nameBytes).filter { $0 >= 0x20 && $0 != 0x7F }, as: UTF8.self)
    }
}

extension Failure {
    /// Whether the cause is the request's content, so that an immediate retry would fail in the same way.
    package var isRefusal: Bool {
        switch code {
        case .malformed, .tupleTooLarge, .invalidTuple, .invalidTemplate, .invalidSpace, .templateTooBroad, .notAllowed,
            .statementFailed, .limitReached, .tooManySpaces:
            true
        default: false
        }
    }
}
