import BlogModel
import ByteCoding
import IndexRuntime
import TupleSpace

/// A value that the index file can keep. It must come back from its `stored` form unchanged.
protocol StorableValue {
    var stored: Value { get }
    init?(stored: Value)
}

/// A value of any size for each id, in the index file. Each is encoded, and cut into rows. The values that were read lately are kept decoded.
final class StoredValues<ID: StoredKey, Element: StorableValue>: StoredGroup {
    /// The last piece of a value ends with zeros.
    private struct Piece: FlatRow {
        struct Key: FlatKey {
            var id: Halves
            var number: UInt32

            static func == (one: Self, other: Self) -> Bool {
                one.id.value == other.id.value && one.number == other.number
            }
            static func < (one: Self, other: Self) -> Bool {
                one.id.value != other.id.value ? one.id.value < other.id.value : one.number < other.number
            }
        }

        var key: Key
        var bytes = InlineArray<13, UInt32>(repeating: 0)
    }

    private static var pieceBytes: Int { 52 }
    /// The estimated memory of each of the two generations of decoded values, and what a value takes in addition to its encoding.
    private static var decodedBytes: Int { 2 << 20 }
    private static var overhead: Int { 2 * MemoryLayout<Element>.stride + 64 }

    private let pieces = StoredTable<Piece>()
    private var newer: [UInt64: Element] = [:]
    private var older: [UInt64: Element] = [:]
    private var newerBytes = 0

    var parts: [any StoredPart] { [pieces] }
    var isEmpty: Bool { pieces.isEmpty }

    subscript(id: ID) -> Element? {
        get { pieces.isEmpty ? nil : newer[id.bits] ?? load(id.bits) }
        set {
            let id = id.bits
            if !newer.isEmpty || !older.isEmpty { (newer[id], older[id]) = (nil, nil) }
            var number: UInt32 = 0
            if let newValue { number = write(newValue, id) }
            while pieces.remove(.init(id: Halves(id), number: number)) != nil { number += 1 }
        }
    }

    /// Like `self[id] != nil`, but decodes nothing.
    func contains(_ id: ID) -> Bool { pieces[.init(id: Halves(id.bits), number: 0)] != nil }

    /// Calls `visit` with the ids from this one on and their values, in ascending order, until it returns false.
    func forEach(from first: ID = ID(bits: 0), _ visit: (ID, Element) -> Bool) {
        pieces.forEach(from: .init(id: Halves(first.bits), number: 0), to: .init(id: Halves(.max), number: 0)) {
            piece in
            let id = piece.key.id.value
            guard piece.key.number == 0, let value = newer[id] ?? read(id)?.value else { return true }
            return visit(ID(bits: id), value)
        }
    }

    /// - Returns: the number of pieces.
    private func write(_ value: Element, _ id: UInt64) -> UInt32 {
        var writer = ByteWriter()
        value.stored.encode(into: &writer)
        var number: UInt32 = 0
        writer.bytes.withUnsafeBytes { bytes in
            for start in stride(from: 0, to: bytes.count, by: Self.pieceBytes) {
                var piece = Piece(key: .init(id: Halves(id), number: number))
                let part = UnsafeRawBufferPointer(rebasing: bytes[start...].prefix(Self.pieceBytes))
                withUnsafeMutableBytes(of: &piece.bytes) { $0.copyMemory(from: part) }
                pieces.set(piece)
                number += 1
            }
        }
        return number
    }

    private func load(_ id: UInt64) -> Element? {
        guard let (value, bytes) = read(id) else { return nil }
        if newerBytes > Self.decodedBytes { (older, newer, newerBytes) = (newer, [:], 0) }
        newer[id] = value
        newerBytes += bytes + Self.overhead
        return value
    }

    private func read(_ id: UInt64) -> (value: Element, bytes: Int)? {
        var bytes: [UInt8] = []
        pieces.forEach(from: .init(id: Halves(id), number: 0), to: .init(id: Halves(id), number: .max)) { piece in
            withUnsafeBytes(of: piece.bytes) { bytes += $0 }
            return true
        }
        guard !bytes.isEmpty else { return nil }
        let value =
            older[id]
            ?? bytes.withUnsafeBytes { bytes in
                var reader = ByteReader(bytes)
                return (try? Value(from: &reader)).flatMap(Element.init(stored:))
            }
        if let value { return (value, bytes.count) }
        let problem = "\(Element.self) \(id) cannot be decoded"
        guard let file = pieces.cache?.file else { preconditionFailure(problem) }
        file.giveUp(MalformedBytes(problem, at: 0))
    }
}

extension String: StorableValue {
    var stored: Value { .string(self) }

    init?(stored: Value) {
        guard let text = stored.text else { return nil }
        self = text
    }
}

extension AccountName: StorableValue {
    var stored: Value { .string(text) }

    init?(stored: Value) {
        guard let text = stored.text else { return nil }
        self.init(text)
    }
}

extension Array: StorableValue where Element: StorableValue {
    var stored: Value { .list(map(\.stored)) }

    init?(stored: Value) {
        guard case .list(let values) = stored else { return nil }
        self = values.compactMap(Element.init(stored:))
        guard count == values.count else { return nil }
    }
}

extension Set: StorableValue where Element: StorableValue {
    var stored: Value { Array(self).stored }

    init?(stored: Value) {
        guard let elements = [Element](stored: stored) else { return nil }
        self.init(elements)
    }
}
