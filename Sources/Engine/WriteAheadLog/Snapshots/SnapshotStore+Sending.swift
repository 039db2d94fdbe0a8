import ByteCoding
import Raft

/// Reads pieces of a snapshot file for a peer, and checks them. So a damaged file is detected by the sender, before the whole transfer.
extension SnapshotStore {
    /// The bytes of a range of a snapshot's file, to stream to a peer; fewer than requested if the file ends. Checks the file's header, and all
    /// chunks that overlap the range.
    ///
    /// It does not check the checksum of the whole file, in its last four bytes. `verify` does that.
    /// - Throws: `.damaged` if a checksum is wrong.
    public func range(_ position: SnapshotPlace, offset: UInt64, count: Int) throws(SnapshotError) -> [UInt8] {
        var reader = try reader(position)
        do throws(SnapshotError) {
            try reader.checkChunks(from: offset, count: count)
        } catch .damaged {
            // Perhaps another program cut the file into chunks differently. Then all of it must be checked.
            try verify(position)
        }
        return try reader.raw(offset, count: count)
    }
}

extension SnapshotReader {
    /// Checks all chunks that overlap a range of the file, and their end. This assumes that all chunks but the last have the maximum length, as
    /// `SnapshotWriter` creates them.
    /// - Throws: `.damaged` if a chunk is invalid, or the assumption is wrong.
    fileprivate mutating func checkChunks(from start: UInt64, count: Int) throws(SnapshotError) {
        let (first, footer) = (offset, UInt64(SnapshotFormat.footer))
        let stride = UInt64(SnapshotFormat.chunkHeader + SnapshotFormat.maximumChunk)
        guard size >= first + footer else { throw damaged("it is cut short") }
        let chunksEnd = size - footer
        let end = min(size, start + UInt64(max(0, count)))
        if start > first { skip(to: first + (min(start, chunksEnd) - first) / stride * stride) }
        while offset < min(end, chunksEnd) {
            guard try nextChunk() != nil else { throw damaged("it ends within") }
        }
        guard end > chunksEnd else { return }
        guard offset == chunksEnd else { throw damaged("its last chunk is too long") }
        let chunks = (chunksEnd - first + stride - 1) / stride
        try checkFooter(
            at: chunksEnd, payloadBytes: chunksEnd - first - chunks * UInt64(SnapshotFormat.chunkHeader), chunks: chunks
        )
    }
}
