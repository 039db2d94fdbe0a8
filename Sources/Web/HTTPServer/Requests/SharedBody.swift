import HTTPMessages
import NIOCore
import Synchronization
import Zlib

/// A body that many requests get. It is compressed once, for the first client that supports that.
package final class SharedBody: Sendable {
    private let plain: ByteBuffer
    private let packed = Mutex<ByteBuffer?>(nil)

    package init(_ plain: ByteBuffer) { self.plain = plain }

    package func response(to context: RequestContext, headers: HTTPFields) -> Response {
        var response = Response(status: .ok, headers: headers, body: ResponseBody(byteBuffer: plain))
        guard context.takesPacked, Compression.isDue(response) else { return response }
        Compression.addCacheHeaders(to: &response)
        response.headers[.contentEncoding] = "gzip"
        response.headers[.contentLength] = nil
        return Response(status: .ok, headers: response.headers, body: ResponseBody(byteBuffer: packedOnce()))
    }

    private func packedOnce() -> ByteBuffer {
        packed.withLock { packed in
            if let packed { return packed }
            let made = ByteBuffer(bytes: gzipped(Array(plain.readableBytesView), isForMany: true))
            packed = made
            return made
        }
    }
}
