/// Takes the parts of a response's body.
package protocol ResponseBodyWriter: Sendable {
    /// Returns when the socket has taken the bytes, so a slow client slows the writer down.
    /// - Throws: if the client has gone, or if the task is cancelled while it waits.
    func write(_ bytes: [UInt8]) async throws
}

/// The body of a response: finished bytes, or a closure that writes them.
package struct ResponseBody: Sendable {
    /// The body ends when the closure returns. If it throws, the connection ends, so the client sees that something is missing.
    package typealias Producer = @Sendable (any ResponseBodyWriter) async throws -> Void

    package enum Content: Sendable {
        case bytes([UInt8])
        case parts(Producer)
    }

    package let content: Content
    /// Nil if the length is unknown until the body ends.
    package let contentLength: Int?
    /// The same content as gzip, if the thread that made it has compressed it.
    package var packed: [UInt8]?

    package init(bytes: [UInt8]) { (content, contentLength) = (.bytes(bytes), bytes.count) }

    package init(text: String) { self.init(bytes: Array(text.utf8)) }

    package init(contentLength: Int? = nil, _ producer: @escaping Producer) {
        (content, self.contentLength) = (.parts(producer), contentLength)
    }
}
