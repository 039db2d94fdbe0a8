import ByteCoding

/// The member `status` of a verb's reply.
package enum JobStatus: String, Sendable {
    case done, job, again
    case nothing = "none"
    case added, duplicate, lost, retry, cancelled
    case keyTaken = "key-taken"
    case waiting, delayed, running, failed, unknown
}

/// The arguments or the reply of a queue's verb. Ids are decimal strings and durations are seconds, so that JSON can carry the same map.
public struct JobFields: Equatable, Sendable, ExpressibleByDictionaryLiteral {
    /// Ascending by key.
    package private(set) var entries: [TupleSpace.Value.MapEntry] = []

    /// - Parameter entries: those of a valid map.
    package init(_ entries: [TupleSpace.Value.MapEntry]) { self.entries = entries }

    /// Leaves out the members that are nil.
    public init(dictionaryLiteral members: (String, TupleSpace.Value?)...) {
        entries.reserveCapacity(members.count + 1)
        for case (let key, let value?) in members { self[key] = value }
    }

    init(from reader: inout ByteReader) throws(MalformedBytes) {
        let start = reader.offset
        guard case .map(let entries) = try TupleSpace.Value(from: &reader) else {
            throw MalformedBytes("the arguments and the reply of a queue's verb are maps", at: start)
        }
        self.entries = entries
    }

    package static func reply(_ status: JobStatus, _ members: consuming JobFields = [:]) -> JobFields {
        members["status"] = .string(status.rawValue)
        return members
    }

    package var value: TupleSpace.Value { .map(entries) }

    package subscript(key: String) -> TupleSpace.Value? {
        get { entries.first { $0.key.utf8.count == key.utf8.count && $0.key.hasSameUTF8(as: key) }?.value }
        set {
            let place = entries.lastIndex { $0.key.precedesInUTF8(key) }.map { $0 + 1 } ?? 0
            if place < entries.count, entries[place].key.hasSameUTF8(as: key) { entries.remove(at: place) }
            if let newValue { entries.insert(.init(key: key, value: newValue), at: place) }
        }
    }

    // MARK: - Members of one type. One of another type counts as absent.

    package var status: JobStatus? { string("status").flatMap(JobStatus.init) }

    package func string(_ key: String) -> String? { self[key]?.asString }
    package func int(_ key: String) -> Int? { self[key]?.asInt }
    package func seconds(_ key: String) -> Double? { self[key]?.asNumber }
    package func id(_ key: String) -> TupleID? { self[key]?.asID }
    package func ids(_ key: String) -> [TupleID] { list(key).compactMap(\.asID) }
    package func flag(_ key: String) -> Bool { if case .bool(true)? = self[key] { true } else { false } }
    package func fields(_ key: String) -> JobFields? { self[key]?.asFields }
    package func list(_ key: String) -> [TupleSpace.Value] {
        if case .list(let values)? = self[key] { values } else { [] }
    }
}

extension Value {
    /// An id as a decimal string.
    package static func decimal(_ id: TupleID) -> Value { .string(id.description) }

    static func number(of id: TupleID) -> Value { .int(Int64(clamping: id.rawValue)) }
    static func whole(_ number: Int) -> Value { .int(Int64(number)) }

    static func inSeconds(_ milliseconds: UInt64) -> Value {
        milliseconds % 1_000 == 0 ? .int(Int64(milliseconds / 1_000)) : .double(Double(milliseconds) / 1_000)
    }

    var asString: String? { if case .string(let text) = self { text } else { nil } }
    var asInt: Int? { if case .int(let number) = self { Int(clamping: number) } else { nil } }
    var asNumber: Double? { if case .double(let number) = self { number } else { asInt.map(Double.init) } }
    var asFields: JobFields? { if case .map(let entries) = self { JobFields(entries) } else { nil } }

    var asID: TupleID? {
        (asString.flatMap { UInt64($0) } ?? asInt.flatMap { UInt64(exactly: $0) }).map { TupleID($0) }
    }

    /// Converts seconds. Only 0 and less become 0, because a lease of 0 has ended already.
    func asMilliseconds(atMost limit: UInt64) -> UInt64? {
        asNumber.map { $0 > 0 ? max(1, UInt64(min(($0 * 1_000).rounded(), Double(limit)))) : 0 }
    }
}
