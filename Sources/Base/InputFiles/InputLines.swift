/// Reads the lines of a file of any length and encoding, with one line in memory at a time.
public final class InputLines {
    public struct Line: Sendable {
        /// The line's number, counted from 1.
        public var number: Int
        /// The line without its end. A line over the size limit is cut off.
        public var bytes: [UInt8]
        public var isCut: Bool
    }

    private let source: InputSource
    private let kind: InputKind
    private var decoder = MarkDecoder()
    private var piece: ArraySlice<UInt8> = []
    private var number = 0
    private var follows: UInt8 = 0

    /// - Parameter isReadTwice: whether `rewind` will be called.
    public init(_ path: String, _ kind: InputKind, isReadTwice: Bool = false) throws(InputError) {
        source = try InputSource(path)
        self.kind = kind
        if isReadTwice { try source.keep() }
    }

    /// Starts again at the beginning.
    public func rewind() {
        source.rewind()
        decoder = MarkDecoder()
        piece = []
        number = 0
        follows = 0
    }

    /// - Returns: nil at the end.
    public func next() throws(InputError) -> Line? {
        let (feed, carriageReturn) = (UInt8(ascii: "\n"), UInt8(ascii: "\r"))
        var line = Line(number: number + 1, bytes: [], isCut: false)
        var hasBegun = false
        while true {
            if piece.isEmpty {
                guard try fill() else { break }
            }
            // This is the second half of the last line's end.
            if follows == carriageReturn, piece.first == feed {
                piece.removeFirst()
                follows = 0
                continue
            }
            follows = 0
            hasBegun = true
            let end = piece.firstIndex { $0 == feed || $0 == carriageReturn } ?? piece.endIndex
            let part = piece[..<end]
            line.isCut = line.isCut || line.bytes.count + part.count > kind.bytes
            line.bytes += part.prefix(kind.bytes - line.bytes.count)
            piece = piece[end...]
            if let byte = piece.popFirst() {
                follows = byte
                break
            }
        }
        // The last line may lack its end.
        guard hasBegun else { return nil }
        number = line.number
        return line
    }

    /// - Returns: whether there is more data.
    private func fill() throws(InputError) -> Bool {
        while true {
            let bytes = try source.next()
            piece = decoder.decode(bytes, isLast: bytes.isEmpty)[...]
            if !piece.isEmpty { return true }
            if bytes.isEmpty { return false }
        }
    }
}
