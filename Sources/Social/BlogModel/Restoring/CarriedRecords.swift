import TupleSpace

/// The tuples that a `LatestState` carries whole, oldest first.
///
/// Members' programs write many of them, and up to release 0.3.0 in any size and number. So this keeps only what has an effect: the newest of
/// the tuples that replace each other, and of an oversized one the part that the site reads. The rest restricts nobody.
package struct CarriedRecords: Equatable, Sendable {
    package typealias Record = CarriedRights.Record

    package private(set) var all: [Record] = []
    /// The kinds and owners of the tuples that were cut or dropped because of their size.
    package private(set) var leftOut: Set<LeftOutRecords.Entry> = []
    /// Positions in `all`, by `Record.subject`.
    private var positions: [Record: Int] = [:]

    package init() {}

    package static func == (one: Self, other: Self) -> Bool { one.all == other.all }

    /// The record that counts for a subject.
    package subscript(subject: Record) -> Record? { positions[subject].map { all[$0] } }

    /// - Returns: the record's subject; nil if it has no effect.
    @discardableResult
    package mutating func add(_ stored: Record) -> Record? {
        var record = stored
        if record.isOwned {
            if record.isOversized {
                leftOut.insert(.init(record.fields, in: record.space, from: .latestState))
                guard let essentials = PersonalRecord(record.fields)?.essentials else { return nil }
                record.fields = essentials.fields
            }
            guard record.isUsable else { return nil }
        }
        let subject = record.subject
        if let position = positions[subject] {
            all[position] = record
        } else {
            positions[subject] = all.count
            all.append(record)
        }
        return subject
    }
}

extension CarriedRights.Record {
    /// Whether it belongs to a member, and not to the site or to a program's policy.
    package var isOwned: Bool { space == BlogSpaces.own || space == BlogSpaces.relations }

    package var isOversized: Bool { isOwned && Records.isOversized(fields, in: space) }
    private var isChoice: Bool {
        isOwned && Records.shape(of: fields, in: space)?.afterRestore == .replacedFromLatestState
    }

    /// A choice that the index ignores must not replace one that counts.
    fileprivate var isUsable: Bool {
        guard let fact = Fact(fields) else { return false }
        guard case .record(let record) = fact, isChoice else { return true }
        return record[.map].entries != nil
    }

    /// Of the records with one subject, only the newest counts. For a member's choice, these are all fields but the last.
    package var subject: Self { isChoice ? Self(space: space, fields: fields.dropLast()) : self }

    /// The steps by which a restore adds the record.
    package var steps: [Transaction.Step] {
        let written = Transaction.Step.write(fields, to: space)
        guard isOwned, case .refusalsFromLatestState(_, let count)? = Records.shape(of: fields, in: space)?.afterRestore
        else { return [written] }
        let former = Template(fields.enumerated().map { $0 < count ? .literal($1) : .any })
        return [.takeIfAny(space: space, .init(former)), written]
    }

    /// Enough to tell admins whose record it is.
    package var heading: Self { isOversized ? Self(space: space, fields: Array(fields.prefix(2))) : self }
}

extension PersonalRecord {
    /// The same choices, without the entries that the site does not read. Nil for the kinds that have no such map: an oversized one of those
    /// names no account, instance or post.
    var essentials: PersonalRecord? {
        guard let entries = self[.map].entries else { return nil }
        if kind == .notificationPolicy { return PolicyHistory(self).record(of: by) }
        var preferences = Preferences()
        preferences.read(entries.filter { $0.value.encodedByteCount <= Self.essentialEntryBytes }, of: kind)
        preferences.unknownEntries = [:]
        return preferences.records(by: by).first { $0.kind == kind }
    }

    private static let essentialEntryBytes = 1_024
}
