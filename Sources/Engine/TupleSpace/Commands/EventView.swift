import ByteCoding

/// A view of an event's bytes in the ring, so that an event is decoded only if somebody wants it. Valid only during the call that it is passed to.
public struct EventView {
    public let position: Position
    public let kind: Event.Kind
    let id: UInt64
    let space: UnsafeRawBufferPointer
    let caller: UnsafeRawBufferPointer
    let tuple: UnsafeRawBufferPointer
    /// All bytes of the event.
    let encoding: UnsafeRawBufferPointer

    /// - Parameter bytes: an event that was encoded here, or validated when it was restored.
    init(_ bytes: UnsafeRawBufferPointer) {
        var scan = ByteScan(bytes)
        let index = scan.word()
        let ordinal = scan.half()
        position = Position(index: index, ordinal: ordinal)
        kind = Event.Kind(rawValue: scan.byte()) ?? .write
        id = scan.word()
        space = scan.prefixed()
        caller = scan.prefixed()
        tuple = scan.rest
        encoding = bytes
    }

    package var byteCount: Int { encoding.count }

    /// Like `Event.encode`.
    package func encode(into writer: inout ByteWriter) { writer.write(raw: encoding) }

    /// Writes the reply to a read that has found the event's tuple.
    package func encodeAsFound(into writer: inout ByteWriter) {
        writer.write(ReplyCode.found)
        writer.write(id)
        position.encode(into: &writer)
        writer.write(raw: tuple)
    }

    /// The decoded event; nil only if the ring's bytes are malformed.
    public var event: Event? {
        var reader = ByteReader(tuple)
        guard let tuple = try? Tuple(from: &reader) else { return nil }
        return Event(
            position: position, kind: kind, space: String(decoding: space, as: UTF8.self),
            tuple: StoredTuple(id: TupleID(id), tuple: tuple), caller: String(decoding: caller, as: UTF8.self))
    }
}

/// Selects the events of a space's tuples, or of those that match a template.
public struct EventFilter: Sendable {
    let space: [UInt8]
    let template: [UInt8]?

    public init(space: String, template: Template?) {
        self.space = Array(space.utf8)
        self.template = template.map { template in
            var writer = ByteWriter()
            template.encode(into: &writer)
            return writer.take()
        }
    }

    /// The filter for an encoded `read`, which is the only query that can wait. Nil for any other query.
    package init?(read query: [UInt8]) {
        guard query.first == QueryCode.read,
            let parts = query.withUnsafeBytes({ QueryView($0).map { (Array($0.space), Array($0.template)) } })
        else { return nil }
        (space, template) = (parts.0, parts.1)
    }

    package var spaceName: String { String(decoding: space, as: UTF8.self) }
    package var byteCount: Int { space.count + (template?.count ?? 0) }

    func isForSpace(_ name: UnsafeRawBufferPointer) -> Bool { space.withUnsafeBytes { $0.isSame(as: name) } }

    /// - Returns: nil if the budget is not enough to find out.
    package func matches(_ event: EventView, within budget: inout ReadBudget) -> Bool? {
        guard isForSpace(event.space) else { return false }
        guard let template else { return true }
        return template.withUnsafeBytes {
            var price = SearchPrice($0)
            return price.matches(event.tuple, within: &budget)
        }
    }

    public func matches(_ event: EventView) -> Bool { matches(event.tuple, in: event.space) }

    func matches(_ tuple: UnsafeRawBufferPointer, in space: UnsafeRawBufferPointer) -> Bool {
        guard isForSpace(space) else { return false }
        return template?.withUnsafeBytes { EncodedTemplate.matches($0, tuple) } ?? true
    }
}
