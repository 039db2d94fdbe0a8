import HTTPMessages
import HTTPServer
import Microblog
import MicroblogHTTP
import TupleSpace
import WebBasics

/// Serves the PDFs of posts. An address gives no right, so each request needs a reader's session or token.
struct DownloadRoutes: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.get, "/files/:id") { try await download($0) }
    }

    private func download(_ context: RequestContext) async throws -> Response {
        var user = try await webSessions.user(context)
        let seesReports = user.map { $0.role >= .moderator && !$0.lacksSecondFactor } ?? false
        if user == nil, let owner = try await sessions.user(showing: context.applicationToken),
            owner.session.scopes.allow("read:statuses")
        {
            user = owner
        }
        guard let id = TupleID(context.parameter("id")),
            let (label, file) = try await pictures.pdfs.open(id, for: user?.reader, seesReports: seesReports)
        else {
            guard user == nil else { throw APIError(.notFound, "not-found", "there is no such file") }
            return .redirect("/login?back=\(PercentCoding.encode(context.path))")
        }
        let headers: HTTPFields = [
            .cacheControl: "private, no-store", .contentDisposition: Self.disposition(of: label),
            .contentSecurityPolicy: "default-src 'none'; sandbox",
        ]
        return file.response(headers, context)
    }

    /// RFC 6266, appendix D: a name in plain ASCII comes first, for clients that do not know RFC 8187.
    static func disposition(of label: FileLabel) -> String {
        let plain = label.name.unicodeScalars.map { $0.isASCII && !"\"%;".unicodeScalars.contains($0) ? "\($0)" : "_" }
        return "attachment; filename=\"\(plain.joined())\"; filename*=UTF-8''\(PercentCoding.encode(label.name))"
    }
}
