import Microblog
import Localization
import TupleJSON

/// Splits a large JSON text while it arrives, so that only one piece is in memory. A piece is an element of the text's array, an element of an array
/// in the text's object, or any other member of that object.
struct JSONPieces {
    struct Piece {
        /// The name of the array's member, or empty if the text itself is an array. Nil if the piece is an object with one member.
        var array: String?
        /// The element's number in the array, from 1. A piece with 0 reports that an array begins, which may be empty.
        var number = 0
        var text: [UInt8] = []
    }

    /// The maximum size of a piece. The longest message fits in, even if it is escaped.
    static let pieceBytes = 1 << 20

    /// The closing brackets of the structures around the piece.
    private var closers: [UInt8] = []
    private var array = ""
    private var number = 0
    /// The incomplete piece, and the number of open brackets in it.
    private var text: [UInt8] = []
    private var depth = 0
    private var (isInString, isEscaped) = (false, false)
    /// Whether the last bracket was read.
    private(set) var isOver = false

    mutating func add(_ bytes: some Sequence<UInt8>) throws(BlogError) -> [Piece] {
        var pieces: [Piece] = []
        for byte in bytes {
            guard text.count < Self.pieceBytes else {
                throw .unreadable("entry \(number + 1) has more than \(Self.pieceBytes) bytes")
            }
            if isInString {
                text.append(byte)
                isInString = isEscaped || byte != UInt8(ascii: "\"")
                isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
                continue
            }
            switch byte {
            case UInt8(ascii: "{"), UInt8(ascii: "["): try open(byte, &pieces)
            case UInt8(ascii: "}"), UInt8(ascii: "]"): try close(byte, &pieces)
            case UInt8(ascii: ",") where depth == 0: try end(&pieces)
            // Twitter's files are JavaScript statements, which may end with a semicolon.
            case UInt8(ascii: ";") where isOver: continue
            case UInt8(ascii: " "), UInt8(ascii: "\n"), UInt8(ascii: "\r"), UInt8(ascii: "\t"):
                if !text.isEmpty { text.append(byte) }
            default:
                isInString = byte == UInt8(ascii: "\"")
                text.append(byte)
            }
            guard !isOver || text.isEmpty else { throw .unreadable("there is more after the end of its JSON") }
        }
        return pieces
    }

    private mutating func open(_ byte: UInt8, _ pieces: inout [Piece]) throws(BlogError) {
        let isArray = byte == UInt8(ascii: "[")
        if closers.isEmpty, !isOver, text.isEmpty {
            closers = [isArray ? UInt8(ascii: "]") : UInt8(ascii: "}")]
            if isArray { pieces.append(Piece(array: "")) }
        } else if closers == [UInt8(ascii: "}")], depth == 0, isArray {
            // At this point, `text` contains `"name":`.
            guard case .object(let members)? = try? JSONParser.parse(Array("{".utf8) + text + Array("0}".utf8)) else {
                throw .unreadable("its JSON is malformed before an array")
            }
            array = members[0].name
            number = 0
            text = []
            closers.append(UInt8(ascii: "]"))
            pieces.append(Piece(array: array))
        } else {
            depth += 1
            text.append(byte)
        }
    }

    private mutating func close(_ byte: UInt8, _ pieces: inout [Piece]) throws(BlogError) {
        if depth > 0 {
            depth -= 1
            text.append(byte)
            return
        }
        guard closers.last == byte else { throw .unreadable("its JSON has a closing bracket without an opening one") }
        try end(&pieces)
        closers.removeLast()
        isOver = closers.isEmpty
    }

    private mutating func end(_ pieces: inout [Piece]) throws(BlogError) {
        guard !text.isEmpty else { return }
        if closers.last == UInt8(ascii: "]") {
            number += 1
            pieces.append(Piece(array: array, number: number, text: text))
        } else {
            pieces.append(Piece(text: Array("{".utf8) + text + Array("}".utf8)))
        }
        text = []
    }
}
