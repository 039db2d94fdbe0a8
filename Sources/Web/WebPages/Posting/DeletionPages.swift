import HTTPServer
import HTTPMessages
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// Lets people delete a post and bring it back. They stay on the page where they were, which has a line with an Undo
/// button in place of the post.
struct DeletionPages: PageArea {
    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        routes.on(.post, "/posts/:id/delete") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            let id = try context.postID()
            var answered: String?
            do {
                let status = try await timelines.status(id, for: user.reader)
                guard case .post(let post) = status.content else {
                    throw BlogError(.notAllowed, "Only the author can delete a post.")
                }
                if !post.readerState[.isParentGone] {
                    answered = post.parent.map { PagePath.post($0.post, by: $0.account.name) }
                }
                try await posts.remove(id, canUndo: true, as: user)
            } catch let problem as BlogError where problem.kind == .notFound {
                // The user may have pressed the button twice.
                guard try await posts.canRestore(id, as: user) else { throw problem }
            }
            let notice = try await posts.undoNotice(viewer.say("Deleted."), of: id, form, answering: answered, as: user)
            return try await flash.send(notice, with: .redirect("/home"), to: user, context)
        }
        routes.on(.post, "/posts/:id/restore") { context in
            let (form, viewer, user) = try await forms.submitted(context)
            let id = try context.postID()
            do { try await posts.restore(id, as: user) } catch {
                // The user may have pressed the button twice.
                guard try await isPresent(id, for: user) else {
                    return try .refused(try await deletedPage(id, viewer, user), error)
                }
            }
            // Moderators may restore posts that they cannot read.
            let fallback = try await isPresent(id, for: user) ? "/posts/\(id)" : "/moderation"
            return .redirect(WayBack.target(form, at: id) ?? fallback)
        }
        // Servers of earlier versions lead here.
        viewers.onPage(&routes, "/posts/:id/deleted", needs: .user) { context, viewer, user in
            let id = try context.postID()
            // The user may come back to this page after Undo.
            if try await isPresent(id, for: user) { return .redirect("/posts/\(id)") }
            return .form(try await deletedPage(id, viewer, user))
        }
    }

    private func isPresent(_ id: TupleID, for user: SignedInUser) async throws -> Bool {
        try await !timelines.statuses([id], for: user.reader).isEmpty
    }

    private func deletedPage(_ id: TupleID, _ viewer: Viewer, _ user: SignedInUser) async throws -> FormPage {
        let (say, canUndo) = (viewer.say, try await posts.canRestore(id, as: user))
        var page = await frames.form(
            say("The post is deleted"), viewer, action: "/posts/\(id)/restore", button: canUndo ? say("Undo") : nil)
        page.frame.path = "/posts/\(id)/deleted"
        if canUndo { page.paragraphs = [say("You can undo this for five minutes.")] }
        page.links = [.init(text: say("Go to the posts"), url: "/")]
        return page
    }
}

extension PostService {
    /// The notice that brings a deleted post back. It is shown where the post was. The post's own page is gone, so its
    /// reader goes on at the post that it replied to, or at home.
    package func undoNotice(
        _ text: String, of id: TupleID, _ form: Parameters, answering answered: String? = nil,
        as user: SignedInUser
    ) async throws -> FlashMessage {
        var notice = FlashMessage(text)
        let back = WayBack.target(form)
        if try await canRestore(id, as: user) {
            notice.undo = .init(
                action: "/posts/\(id)/restore", fields: back.map { [.init(name: "back", value: $0)] } ?? [])
        }
        if let back {
            let isOwnPage = back.prefix { $0 != "?" }.hasSuffix("/\(id)")
            notice.address = "\(isOwnPage ? answered ?? "/home" : back)#post-\(id)"
        }
        return notice
    }
}
