import Foundation

/// The bytes of all bodies. They read as requests, so a server that mistakes the end of a body starts a handler for one of them.
/// The requests are numbered, so a part that is lost or repeated shows.
enum Filler {
    static let largestBody = 600_000
    private static let text = Array((0..<25_000).map { "GET /in/\($0) HTTP/1.1\r\n\r\n" }.joined().utf8)

    static func bytes(at offset: Int, count: Int) -> [UInt8] { Array(text[offset..<offset + count]) }

    /// Compares as `Data`, because the tests are not optimised, and arrays would take most of their time.
    static func has(_ part: [UInt8], at offset: Int) -> Bool {
        offset + part.count <= text.count && Data(part) == Data(bytes(at: offset, count: part.count))
    }
}
