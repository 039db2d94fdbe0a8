/// The parts of an exchange that are too large for memory, or that take long.
///
/// One thread calls all these closures. While one of them runs, the client's other requests stand still.
package struct OutgoingStreams: Sendable {
    package struct Upload: Sendable {
        let byteCount: Int
        let read: @Sendable (Range<Int>) -> [UInt8]
        /// How long the upload waits for `100 Continue`. Some servers never send it.
        var continueTimeout = Duration.seconds(1)

        /// - Parameter read: returns the bytes in this range, or the first of them. An empty result ends the request with a failure.
        package init(byteCount: Int, read: @escaping @Sendable (Range<Int>) -> [UInt8]) {
            self.byteCount = byteCount
            self.read = read
        }
    }

    /// Replaces the request's body. If the server refuses the upload before its end, the rest is not sent.
    ///
    /// libcurl drops a response that it has not read when sending fails. So the upload begins only after the server has accepted the request's head.
    /// A later refusal may still be lost if the server resets the connection, instead of closing it in stages (RFC 9112, section 9.6).
    package var upload: Upload?
    /// Gets the body of a response with status 200 piece by piece. That body is not collected, and has no limit.
    package var sink: (@Sendable ([UInt8]) -> Void)?
    /// Gets the collected body each time that it has grown.
    package var progress: (@Sendable ([UInt8]) -> Void)?

    package init(
        upload: Upload? = nil, sink: (@Sendable ([UInt8]) -> Void)? = nil,
        progress: (@Sendable ([UInt8]) -> Void)? = nil
    ) {
        self.upload = upload
        self.sink = sink
        self.progress = progress
    }
}
