import ByteCoding
import TupleSpace

/// A set of ids in the form in which the `LatestState` stores them. Ids grow with time, so their distances take few bytes.
///
/// The ids lie in chunks. A change rewrites only its chunk, and copies of the set share the others.
struct PackedIDs: Equatable, Sendable {
    private struct Chunk: Equatable, Sendable {
        var first: UInt64
        var last: UInt64
        /// The distances between the ids, as varints.
        var distances: [UInt8]

        /// - Parameter ids: at least one, in ascending order.
        init(_ ids: ArraySlice<UInt64>) {
            var writer = ByteWriter()
            for (lower, higher) in zip(ids, ids.dropFirst()) { writer.writeVarint(higher - lower) }
            (first, last, distances) = (ids[ids.startIndex], ids[ids.endIndex - 1], writer.take())
        }

        var ids: [UInt64] {
            var ids = [first]
            _ = PackedIDs.unpack(.bytes(distances), into: &ids)
            return ids
        }
    }

    private static let idsPerChunk = 4_096

    private var chunks: [Chunk]

    /// - Parameter ids: in ascending order.
    init(_ ids: [UInt64] = []) { chunks = Self.chunks(of: ids) }

    private static func chunks(of ids: [UInt64]) -> [Chunk] {
        stride(from: 0, to: ids.count, by: idsPerChunk).map { Chunk(ids[$0...].prefix(idsPerChunk)) }
    }

    /// In ascending order.
    var ids: [UInt64] { chunks.flatMap(\.ids) }

    /// Equal sets may be divided differently.
    static func == (one: Self, other: Self) -> Bool {
        let common = zip(one.chunks, other.chunks).prefix { $0 == $1 }.count
        return one.chunks[common...].lazy.flatMap(\.ids).elementsEqual(other.chunks[common...].lazy.flatMap(\.ids))
    }

    /// Adds and removes ids.
    /// - Parameter changes: in ascending order.
    mutating func apply(_ changes: [(id: UInt64, isPresent: Bool)]) {
        if chunks.isEmpty { return chunks = Self.chunks(of: changes.filter(\.isPresent).map(\.id)) }
        var rest = changes[...]
        // A change belongs to the last chunk that begins at or below it, or else to the first chunk.
        for place in chunks.indices.reversed() where !rest.isEmpty {
            let start = place == 0 ? 0 : chunks[place].first
            let own = rest[(rest.lastIndex { $0.id < start }.map { $0 + 1 } ?? 0)...]
            guard !own.isEmpty else { continue }
            let changed = Set(own.map(\.id))
            let ids = chunks[place].ids.filter { !changed.contains($0) } + own.filter(\.isPresent).map(\.id)
            chunks.replaceSubrange(place...place, with: Self.chunks(of: ids.sorted()))
            rest.removeLast(own.count)
        }
    }

    // MARK: - As values of tuples

    /// Each value has the distances of some ids. Its first distance is from the last id of the value before it, or from 0.
    var values: [Value] {
        zip(chunks, [0] + chunks.map(\.last)).map { chunk, before in
            var writer = ByteWriter()
            writer.writeVarint(chunk.first - before)
            return .bytes(writer.take() + chunk.distances)
        }
    }

    /// Adds the ids of one of the `values`.
    /// - Returns: false if the value is damaged.
    static func unpack(_ value: Value, into ids: inout [UInt64]) -> Bool {
        (value.bytes ?? []).withUnsafeBytes { bytes -> Bool in
            var reader = ByteReader(bytes)
            while !reader.isAtEnd {
                guard let distance = try? reader.readVarint() else { return false }
                ids.append((ids.last ?? 0) &+ distance)
            }
            return true
        }
    }
}
