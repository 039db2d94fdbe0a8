import HummingbirdCore
import NIOCore

extension RequestContext {

    /// A body that is read in parts, as fast as the client takes them. A slow client holds two parts in memory.
    /// - Parameter read: returns at least the first byte of a range.
    package func fileBody(
        _ range: Range<Int>, inPartsOf partBytes: Int, read: @escaping @Sendable (Range<Int>) async throws -> [UInt8]
    ) -> ResponseBody {
        let channel = connection.channel
        return ResponseBody(contentLength: range.count) { writer in
            // Options apply in order with the writes, and fail only if the connection is closed.
            let isLong = range.count > partBytes
            if isLong { _ = channel.setOption(.writeBufferWaterMark, value: .init(low: 1, high: 1_024)) }
            var rest = range
            while !rest.isEmpty {
                let part = ByteBuffer(bytes: try await read(rest.prefix(partBytes)))
                try await writer.write(part)
                rest = rest.dropFirst(part.readableBytes)
                // A write only queues its bytes for the event loop. Megabytes would gather there before the loop reports a full socket.
                if !rest.isEmpty { try await channel.eventLoop.submit {}.get() }
            }
            if isLong { _ = channel.setOption(.writeBufferWaterMark, value: .init(low: 32 << 10, high: 64 << 10)) }
            try await writer.finish(nil)
        }
    }
}
