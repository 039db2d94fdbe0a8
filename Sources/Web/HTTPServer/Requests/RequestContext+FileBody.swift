import HTTPMessages

extension RequestContext {
    /// The part of a file that the request asks for. It is the whole file if `If-Range` names another version.
    package func range(ofLength length: Int, tag: String?) -> ByteRange {
        ByteRange(request.headers[.ifRange] ?? tag == tag ? request.headers[.range] : nil, length: length)
    }

    /// Responds with a file or a range of it: 200, 206 or 416.
    /// - Parameter headers: they include the file's `ETag`.
    /// - Parameter end: a longer range is cut here. It must lie after the range's first byte.
    package func fileResponse(
        length: Int, rangesEndAt end: Int = .max, headers: HTTPFields, inPartsOf partBytes: Int,
        read: @escaping @Sendable (Range<Int>) async throws -> [UInt8]
    ) -> Response {
        var headers = headers
        headers[.acceptRanges] = "bytes"
        switch range(ofLength: length, tag: headers[.eTag]) {
        case .whole:
            return Response(status: .ok, headers: headers, body: fileBody(0..<length, inPartsOf: partBytes, read: read))
        case .unsatisfiable:
            return Response(status: .rangeNotSatisfiable, headers: [.contentRange: "bytes */\(length)"])
        case .part(let wanted):
            let part = wanted.clamped(to: 0..<end)
            headers[.contentRange] = "bytes \(part.lowerBound)-\(part.upperBound - 1)/\(length)"
            return Response(
                status: .partialContent, headers: headers, body: fileBody(part, inPartsOf: partBytes, read: read))
        }
    }

    /// A body that is read in parts, as fast as the client takes them. A slow client holds one part in memory.
    /// - Parameter read: returns at least the first byte of a range.
    private func fileBody(
        _ range: Range<Int>, inPartsOf partBytes: Int, read: @escaping @Sendable (Range<Int>) async throws -> [UInt8]
    ) -> ResponseBody {
        ResponseBody(contentLength: range.count) { writer in
            var rest = range
            while !rest.isEmpty {
                let part = try await read(rest.prefix(partBytes))
                try await writer.write(part)
                rest = rest.dropFirst(part.count)
            }
        }
    }
}
