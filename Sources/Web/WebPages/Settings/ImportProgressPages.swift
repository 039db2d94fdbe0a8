import AccountArchives
import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleJSON

/// Shows and stops the part of a user's imports that goes on in the background, and offers the failures as a file.
struct ImportProgressPages: Sendable {
    let queue: ImportQueue
    let viewers: Viewers
    let forms: Forms
    let settingsFrames: SettingsFrames

    static let failuresPath = "/api/starling/import/failures"
    private static let shownRows = 5

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, "/account/import", needs: .user) { _, viewer, user in try await page(viewer, user.name)
        }
        viewers.onPage(&routes, "/account/import/failures", needs: .user) { _, viewer, user in
            try await file(of: user.name, viewer.say)
        }
        routes.on(.post, "/account/import/stop") { context in
            try await queue.stop(as: forms.submitted(context).user)
            return .redirect("/account/import")
        }
        routes.on(.post, "/account/import/clear") { context in
            try await queue.clearFailures(as: forms.submitted(context).user)
            return .redirect("/account/import")
        }
        routes.on(.get, "/api/starling/import", .app) { try await status(of: OwnDataPages.owner($0, "read").name) }
        routes.on(.delete, "/api/starling/import", .app) { context in
            let user = try OwnDataPages.owner(context, "write")
            try await queue.stop(as: user)
            return try await status(of: user.name)
        }
        routes.on(.get, Self.failuresPath, .app) {
            try await file(of: OwnDataPages.owner($0, "read").name, Languages.english)
        }
        routes.on(.delete, Self.failuresPath, .app) { context in
            let user = try OwnDataPages.owner(context, "write")
            try await queue.clearFailures(as: user)
            return try await status(of: user.name)
        }
    }

    static func summary(waiting: Int, _ say: Language) -> String {
        guard waiting > 0 else { return say("Nothing is waiting for other instances.") }
        return say("Entries that wait for other instances: \(waiting).") + " "
            + say("This site keeps trying for \(ImportRecords.retryDays) days, so you need not wait here.")
    }

    private func status(of name: AccountName) async throws -> Response {
        let progress = try await queue.progress(of: name)
        let status: JSON = [
            "done": .count(progress.total - progress.waiting), "total": .count(progress.total),
            "waiting": .count(progress.waiting), "failed": .count(progress.failed),
            "failures": .string(Self.failuresPath),
        ]
        return .json(status)
    }

    private func file(of name: AccountName, _ say: Language) async throws -> Response {
        let text = FailureFile.text(try await queue.rows(of: name, .failed)) { say($0) }
        let headers: HTTPFields = [
            .contentType: "text/csv; charset=utf-8", .cacheControl: "no-store",
            .contentDisposition: "attachment; filename=\"\(FailureFile.name)\"",
        ]
        // Without the byte order mark, Excel shows wrong letters.
        return Response(status: .ok, headers: headers, body: ResponseBody(text: "\u{FEFF}" + text))
    }

    private func page(_ viewer: Viewer, _ name: AccountName) async throws -> Response {
        func entries(_ state: ImportRow.State) async throws -> [ImportProgressView.Entry] {
            try await queue.firstRows(Self.shownRows, of: name, state).map { row in
                .init(name: row.label, reason: row.failure.map { viewer.say($0) } ?? "")
            }
        }
        let (frame, head) = await settingsFrames.frame(.data, viewer, .none)
        let progress = try await queue.progress(of: name)
        let view = ImportProgressView(
            frame: frame, settings: head, summary: Self.summary(waiting: progress.waiting, viewer.say),
            done: progress.total - progress.waiting, total: progress.total, isWaiting: progress.waiting > 0,
            waiting: try await entries(.waiting), hasMoreWaiting: progress.waiting > Self.shownRows,
            failed: progress.failed, hasFailed: progress.failed > 0, failures: try await entries(.failed),
            hasMoreFailures: progress.failed > Self.shownRows)
        return .page(view, template: "importprogress")
    }
}

private struct ImportProgressView: FramedView {
    struct Entry: Encodable, Sendable {
        var name: String
        var reason: String
    }

    var frame: Frame
    var settings: SettingsHead
    var summary: String
    var done: Int
    var total: Int
    var isWaiting: Bool
    var waiting: [Entry]
    var hasMoreWaiting: Bool
    var failed: Int
    var hasFailed: Bool
    var failures: [Entry]
    var hasMoreFailures: Bool
}
