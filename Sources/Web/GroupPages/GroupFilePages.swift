import HTTPMessages
import HTTPServer
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace
import WebPages

/// The PDFs in a group's posts and replies, newest first.
struct GroupFilePages: PageArea {
    private static let postsPerPage = 40

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, GroupPage.files.pattern, needs: .user) {
            .page(try await view($0, $1, $2), template: "groupfiles")
        }
    }

    private func view(_ context: RequestContext, _ viewer: Viewer, _ user: SignedInUser) async throws -> GroupFilesView
    {
        let (group, say) = (try heads.group(context, for: user), viewer.say)
        let before = try context.query(allowing: "before")["before"].flatMap(TupleID.init)
        let list = try await timelines.statuses(
            .files(in: group.id), StatusPage(limit: Self.postsPerPage, maxID: before), for: user.reader)
        return GroupFilesView(
            frame: await heads.frame(of: group, on: .files, viewer), head: heads.head(of: group, on: .files, say),
            mayRead: group.mayRead, files: list.statuses.flatMap { files(of: $0, say) },
            olderURL: list.hasMore ? list.oldest.map { "\(GroupPage.files.path(group.id))?before=\($0)" } : nil)
    }

    private func files(of status: Status, _ say: Language) -> [GroupFilesView.File] {
        let (id, author, post) = status.original
        return post.details.attachments.compactMap { file in
            guard let label = file.label else { return nil }
            return GroupFilesView.File(
                name: label.name, url: FileLabel.path(of: file.id), size: say(FileLabel.size(ofBytes: label.byteCount)),
                author: author.plainName, date: say.date(post.written ?? clock.time(of: id)),
                postURL: PagePath.post(id, by: author.name))
        }
    }
}

struct GroupFilesView: FramedView {
    struct File: Encodable, Sendable {
        var name: String
        var url: String
        var size: String
        var author: String
        var date: String
        var postURL: String
    }

    var frame: Frame
    var head: GroupHead
    var mayRead: Bool
    var files: [File]
    var olderURL: String?
}
