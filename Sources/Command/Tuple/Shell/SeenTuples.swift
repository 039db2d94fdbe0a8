import Synchronization
import TupleJSON
import TupleSpace

/// The spaces, values and ids that the shell has seen, for completion. It keeps only the newest of each kind.
final class SeenTuples: Sendable {
    private struct Field: Hashable {
        var space: String
        var index: Int
    }

    private struct State {
        var spaces: [String] = []
        var values: [Field: [String]] = [:]
        var ids: [String: [String]] = [:]
    }

    static let spaceLimit = 100
    /// The number of values that are kept for each field of a space, and of ids for each space.
    static let valueLimit = 100
    /// Longer values are not offered.
    static let valueBytes = 200

    private let state = Mutex(State())

    var spaces: [String] { state.withLock { $0.spaces } }

    /// The values as JSON text.
    func values(at field: Int, in space: String) -> [String] {
        state.withLock { $0.values[Field(space: space, index: field)] ?? [] }
    }

    func ids(in space: String) -> [String] { state.withLock { $0.ids[space] ?? [] } }

    /// The space in use.
    var space: String? { state.withLock { $0.spaces.last } }

    func use(_ space: String) {
        state.withLock { state in
            guard let gone = Self.note(space, in: &state.spaces, limit: Self.spaceLimit) else { return }
            state.ids[gone] = nil
            for index in 0..<Limits.fieldsPerTuple { state.values[Field(space: gone, index: index)] = nil }
        }
    }

    func note(_ stored: StoredTuple, in space: String) {
        note(stored.tuple.fields, in: space)
        state.withLock { state in
            _ = Self.note(stored.id.description, in: &state.ids[space, default: []], limit: Self.valueLimit)
        }
    }

    /// Remembers the values of a typed tuple or template, and ignores any other text.
    func note(typed text: String, in space: String) {
        guard let template = try? JSONText.template(text) else { return }
        let values = template.fields.map { field in
            if case .literal(let value) = field { value } else { Value.null }
        }
        note(values, in: space)
    }

    private func note(_ values: [Value], in space: String) {
        for (index, value) in values.enumerated() {
            let json = JSONText.json(value)
            switch json {
            case .null, .array, .object: continue
            case .bool, .int, .double, .string: break
            }
            // Completion inserts the value into a line, where the escaped text means the same.
            let text = json.text.harmless()
            guard text.utf8.count <= Self.valueBytes else { continue }
            let key = Field(space: space, index: index)
            state.withLock { _ = Self.note(text, in: &$0.values[key, default: []], limit: Self.valueLimit) }
        }
    }

    /// - Returns: the entry that was removed to stay within the limit.
    private static func note(_ text: String, in list: inout [String], limit: Int) -> String? {
        list.removeAll { $0 == text }
        list.append(text)
        return list.count > limit ? list.removeFirst() : nil
    }
}
