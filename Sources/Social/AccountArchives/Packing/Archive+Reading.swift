import Microblog
import InputFiles
import Localization
import Zlib

extension Archive {
    typealias Sink = (ArraySlice<UInt8>) throws(BlogError) -> Void

    private static let pieceBytes = 64 << 10

    func read(_ entry: Entry, _ sink: Sink) throws(BlogError) {
        guard case .zip(let method, let checksum) = entry.packing else {
            return try Self.copy(entry.offset..<(entry.offset + entry.packedSize), of: file, sink)
        }
        let begin = try Self.zipContent(at: entry.offset, in: file)
        guard entry.packedSize <= file.byteCount - begin else { throw Self.damaged }
        let range = begin..<(begin + entry.packedSize)
        var (count, sum) = (0, CRC32())
        func take(_ piece: ArraySlice<UInt8>) throws(BlogError) {
            count += piece.count
            // The archive's limits were checked by the declared size, so the content must not be larger.
            guard count <= entry.size else { throw Self.damaged }
            sum.add(piece)
            try sink(piece)
        }
        switch method {
        case 0: try Self.copy(range, of: file, take)
        case 8: try Self.inflate(range, of: file, .deflate, take)
        default:
            throw .unreadable("the archive is compressed in an unusual way. Open it, and pack it again as a zip file")
        }
        guard sum.value == checksum else { throw Self.damaged }
    }

    private static func copy(_ range: Range<Int>, of file: TemporaryFile, _ sink: Sink) throws(BlogError) {
        for offset in stride(from: range.lowerBound, to: range.upperBound, by: pieceBytes) {
            try sink(file.piece(at: offset, upTo: min(pieceBytes, range.upperBound - offset))[...])
        }
    }

    static func inflate(
        _ range: Range<Int>, of file: TemporaryFile, _ format: Inflater.Format, _ sink: Sink
    ) throws(BlogError) {
        let inflater = Inflater(format)
        try copy(range, of: file) { (piece) throws(BlogError) in
            guard try inflater.add(piece, sink) else { throw damaged }
        }
        guard inflater.isOver else { throw damaged }
    }
}

extension TemporaryFile {
    /// Returns fewer bytes only at the end of the file.
    func piece(at offset: Int, upTo maximum: Int) throws(BlogError) -> [UInt8] {
        do throws(InputError) { return try read(at: offset, upTo: maximum) } catch { throw BlogError(error) }
    }
}
