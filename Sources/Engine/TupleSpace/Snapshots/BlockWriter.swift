import ByteCoding

/// Gathers records into blocks, and blocks into pieces.
struct BlockWriter {
    var writer = ByteWriter(reserving: ImageFormat.pieceBytes)
    private var open: (block: ImageBlock, start: Int)?

    init(magic: [UInt8]) {
        writer.write(raw: magic)
        writer.write(ImageFormat.version)
    }

    /// - Returns: true, for `forEach`.
    mutating func add(_ tuple: SlabStore.Record, _ emit: (UnsafeRawBufferPointer) throws -> Void) rethrows -> Bool {
        try begin(.tuples, emit)
        writer.write(tuple.id)
        writer.writeVarint(UInt64(tuple.label))
        writer.write(
            (tuple.isHeld ? ImageFormat.heldFlag : 0) | (tuple.trailer == nil ? 0 : ImageFormat.leasedFlag)
                | (tuple.owner == 0 ? 0 : ImageFormat.ownedFlag))
        writer.writePrefixed(tuple.bytes)
        if let leaseEnd = tuple.trailer { writer.write(leaseEnd) }
        if tuple.owner != 0 { writer.write(tuple.owner) }
        return true
    }

    /// Closes the open block and begins one.
    mutating func begin(_ block: ImageBlock) {
        close()
        writer.write(block.rawValue)
        writer.write(UInt32(0))
        open = (block, writer.count)
    }

    /// Continues the open block if it is of this kind and not full. Otherwise begins a new one, and emits a piece if there is enough.
    mutating func begin(_ block: ImageBlock, _ emit: (UnsafeRawBufferPointer) throws -> Void) rethrows {
        if let open, open.block == block, writer.count - open.start < ImageFormat.blockBytes { return }
        try flush(emit)
        begin(block)
    }

    private mutating func close() {
        guard let open else { return }
        writer.patch(UInt32(writer.count - open.start), at: open.start - 4)
        self.open = nil
    }

    mutating func clearWord(_ distanceFromEnd: Int) {
        let start = writer.count - distanceFromEnd
        for i in 0..<8 { writer.bytes[start + i] = 0 }
    }

    /// Closes the open block, and emits a piece if there is enough.
    mutating func flush(_ emit: (UnsafeRawBufferPointer) throws -> Void) rethrows {
        close()
        if writer.count >= ImageFormat.pieceBytes - 2 * ImageFormat.blockBytes { try emitAll(emit) }
    }

    mutating func finish(_ emit: (UnsafeRawBufferPointer) throws -> Void) rethrows {
        close()
        try emitAll(emit)
    }

    private mutating func emitAll(_ emit: (UnsafeRawBufferPointer) throws -> Void) rethrows {
        try writer.bytes.withUnsafeBytes { bytes in
            var start = 0
            while start < bytes.count {
                let end = min(bytes.count, start + ImageFormat.pieceBytes)
                try emit(UnsafeRawBufferPointer(rebasing: bytes[start..<end]))
                start = end
            }
        }
        writer.reset()
    }
}
