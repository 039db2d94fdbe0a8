import AsyncHTTPClient
import NIOCore

/// The body of a request in pieces. The HTTP client takes the next piece when the connection has sent most of the last one, which shows progress.
struct RequestBody: AsyncSequence, Sendable {
    private static let pieceBytes = 64 << 10

    private let bytes: [UInt8]
    private let progress: RequestProgress

    /// - Returns: nil if there is no body.
    static func of(_ bytes: [UInt8], _ progress: RequestProgress) -> HTTPClientRequest.Body? {
        if bytes.isEmpty { return nil }
        if bytes.count <= pieceBytes { return .bytes(ByteBuffer(bytes: bytes)) }
        return .stream(RequestBody(bytes: bytes, progress: progress), length: .known(Int64(bytes.count)))
    }

    struct Pieces: AsyncIteratorProtocol {
        fileprivate var rest: ArraySlice<UInt8>
        fileprivate let progress: RequestProgress

        mutating func next() async -> ByteBuffer? {
            progress.note()
            guard !rest.isEmpty else { return nil }
            let piece = rest.prefix(RequestBody.pieceBytes)
            rest = rest.dropFirst(piece.count)
            return ByteBuffer(bytes: piece)
        }
    }

    func makeAsyncIterator() -> Pieces { Pieces(rest: bytes[...], progress: progress) }
}
