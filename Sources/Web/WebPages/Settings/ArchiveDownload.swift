import AccountArchives
import HTMLTemplates
import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleSpace

/// The download of an account's archive, by its owner or by an admin.
package enum ArchiveDownload {
    /// The addresses of this site, for archives.
    package static func links(_ context: RequestContext) -> SiteLinks {
        let origin = context.origin.baseURL
        return SiteLinks(
            person: { origin + PagePath.id(ofPerson: $0) },
            post: { origin + PagePath.id(ofPost: TupleID($0) ?? .zero) },
            topic: { origin + (PagePath.topic($0) ?? PagePath.id(ofTopic: $0)) },
            html: { TextHTML(origin: origin).html(of: $0).markup })
    }

    /// Sends the archive piece by piece, as fast as the client reads it.
    package static func response(_ archive: OutgoingArchive, of name: String, _ context: RequestContext) throws
        -> Response
    {
        try context.memory?.add(archive.memoryBytes)
        let headers: HTTPFields = [
            .contentType: "application/zip", .contentDisposition: "attachment; filename=\"starling-\(name).zip\"",
            .cacheControl: "no-store", .proxyBuffering: "no",
        ]
        let body = ResponseBody { [memory = context.memory] writer in
            defer { withExtendedLifetime(memory) {} }
            var archive = archive
            while let piece = try await archive.next() { try await writer.write(piece) }
        }
        return Response(status: .ok, headers: headers, body: body)
    }
}
