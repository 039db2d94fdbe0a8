import RecordCoding
import Sodium
import TupleSpace

/// Stands for the final response of one inbox to an activity.
package struct InboxReceipt: Hashable, Sendable {
    fileprivate let digest: Int64
}

extension InboxReceipt {
    init(_ inbox: String, isAccepted: Bool) {
        let hash = SHA256.hash("\(isAccepted ? "accepted" : "refused") \(inbox)")
        self.init(digest: hash.prefix(7).reduce(0) { $0 << 8 | Int64($1) })
    }
}

/// Some inboxes of an instance that need an activity no longer, while others still do: `("reached", host, entry, part,
/// receipts)` in `FederationSpaces.hosts`. Releases before 0.4.0 ignore it, and send to these inboxes again.
package struct ReachedRecord: Hashable, Sendable {
    package enum Column: Int, CaseIterable { case host, entry, part, receipts }
    package static let format = RecordFormat<Column>("reached")
    package static let template = format.template()

    struct Key: Hashable, Sendable {
        var host: String
        var entry: TupleID
        var part: UInt64

        var template: Template { format.template([.host: .string(host), .entry: .id(entry), .part: .id(part)]) }
    }

    var key: Key
    var receipts: [InboxReceipt]

    var fields: [Value] {
        Self.format.fields {
            switch $0 {
            case .host: .string(key.host)
            case .entry: .id(key.entry)
            case .part: .id(key.part)
            case .receipts: .list(receipts.map { .int($0.digest) })
            }
        }
    }
}

extension ReachedRecord {
    package init?(_ fields: [Value]) {
        guard let row = Self.format.row(fields), let host = row[.host].text, let entry = row[.entry].tupleID,
            let part = row[.part].id
        else { return nil }
        key = Key(host: host, entry: entry, part: part)
        receipts = row[.receipts].elements.compactMap(\.id).map { InboxReceipt(digest: Int64($0)) }
    }
}
