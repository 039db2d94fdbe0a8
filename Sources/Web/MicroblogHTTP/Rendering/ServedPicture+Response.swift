import Blobs
import HTTPServer
import HTTPMessages
import Microblog

extension ServedPicture {
    package func response(_ headers: HTTPFields, _ context: RequestContext) -> Response {
        var headers = headers
        headers[.contentType] = type?.rawValue ?? "application/octet-stream"
        // A file that is no image was written directly into the tuplespace. Browsers must not show it under this server's name.
        if type == nil { headers[.contentDisposition] = "attachment" }
        return context.fileResponse(length: content.byteCount, headers: headers, inPartsOf: 128 << 10) {
            [content] part in
            let piece = try await content.read(at: part.lowerBound, upTo: part.count)
            guard !piece.isEmpty else { throw BlobFailure(.damaged, "a picture is shorter than it was") }
            return piece
        }
    }
}
