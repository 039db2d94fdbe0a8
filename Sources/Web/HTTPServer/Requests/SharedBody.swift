import HTTPMessages
import Synchronization
import Zlib

/// A body that many requests get. It is compressed once, for the first client that supports that.
package final class SharedBody: Sendable {
    private let plain: [UInt8]
    private let packed = Mutex<[UInt8]?>(nil)

    package init(_ plain: [UInt8]) { self.plain = plain }

    package func response(to context: RequestContext, headers: HTTPFields) -> Response {
        var response = Response(status: .ok, headers: headers, body: ResponseBody(bytes: plain))
        guard context.takesPacked, Compression.isDue(response) else { return response }
        Compression.addCacheHeaders(to: &response)
        response.headers[.contentEncoding] = "gzip"
        return Response(status: .ok, headers: response.headers, body: ResponseBody(bytes: packedOnce()))
    }

    private func packedOnce() -> [UInt8] {
        packed.withLock { packed in
            if let packed { return packed }
            let made = gzipped(plain, isForMany: true)
            packed = made
            return made
        }
    }
}
