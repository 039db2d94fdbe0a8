import ByteCoding
import IndexRuntime

/// One small value, such as a sum, that the index file keeps. It always stays in memory.
final class StoredTotal<Value: BitwiseCopyable & Sendable>: StoredPart {
    private var stored: Value
    private var cache: ChunkCache?

    /// - Parameter value: the value in a new index.
    init(_ value: Value) { stored = value }

    var value: Value {
        get { stored }
        set {
            guard cache?.isFrozen != true else { return }
            stored = newValue
            cache?.hasChangedTotals = true
        }
    }

    var layout: String { "\(Value.self) of \(MemoryLayout<Value>.size) bytes" }

    func attach(to cache: ChunkCache) { self.cache = cache }

    func open(_ reader: inout ByteReader) throws(MalformedBytes) {
        stored = try reader.readRaw(MemoryLayout<Value>.size, "total").loadUnaligned(as: Value.self)
    }

    func save(to changes: inout IndexFile.Changes, head: inout ByteWriter, after saved: UInt32) {
        withUnsafeBytes(of: stored) { head.write(raw: $0) }
    }

    func sweep(savedUpTo saved: UInt32) -> Int? { nil }
}
