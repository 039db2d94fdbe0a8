import ClusterStatus
import HTTPServer
import HTTPMessages
import Localization
import Microblog

/// The page that shows the free space, and the people who use the most.
extension AdminPages {
    /// The page lists only the people who use the most.
    private static let shownPeople = 100

    func addStorage(to routes: inout Routes) {
        pages.onPage(&routes, AdminPage.storage.rawValue, needs: .admin) { _, viewer, _ in
            let say = viewer.say
            let room = StorageRoom(microblog.pictures.pictureRoom, await pages.cluster.snapshot(), say)
            let pictures = microblog.pictures.pictureUsage()
            let tuples = try await microblog.site.tupleUsage()
            let others = tuples.filter { name, _ in !pictures.contains { $0.name == name } }.map {
                (name: $0.key, usage: PictureUsage())
            }
            let maximum = (pictures + others).sorted { a, b in
                let (first, second) = (a.usage.bytes + (tuples[a.name] ?? 0), b.usage.bytes + (tuples[b.name] ?? 0))
                return (second, a.name) < (first, b.name)
            }
            let people = maximum.prefix(Self.shownPeople).map { name, usage in
                let memory = say("\(say.number(PictureUsage.megabytes(tuples[name] ?? 0))) MB")
                return StorageView.Person(user: name.text, cells: [StorageView.text(usage, say), memory])
            }
            let view = StorageView(
                frame: await pages.frame(say("Storage"), at: AdminPage.storage.rawValue, viewer),
                tabs: adminTabs(.storage, viewer), room: room.text, isFull: room.isLow,
                columns: [say("Pictures"), say("Tuples")],
                previews: StorageView.text(microblog.pictures.previewUsage, say),
                hasPeople: !people.isEmpty, people: people)
            return pages.page(view, template: "storage")
        }
    }

    func addPictureDeletion(to routes: inout Routes) {
        pages.onPage(&routes, "/admin/people/:name/delete-pictures", needs: .moderator) { context, viewer, _ in
            let (say, account) = (viewer.say, try pages.moderationPages.person(context))
            var page = await pages.form(
                say("Delete all pictures by \(account.name)?"), viewer,
                action: "/admin/people/\(account.name)/delete-pictures", button: say("Delete all pictures"))
            page.paragraphs = [
                StorageView.text(microblog.pictures.pictureUsage(of: account.name), say),
                say(
                    "This also deletes the posts with these pictures. The pictures in the profile stay. This can’t be undone."
                ),
            ]
            page.links = [.init(text: say("Cancel"), url: "/admin/people/\(account.name)")]
            return pages.show(page)
        }
        routes.on(.post, "/admin/people/:name/delete-pictures") { context in
            try await pages.moderationPages.lookAfter(context) { user, _ in
                let (name, say) = (AccountName(context.parameter("name")), WebPages.language(context))
                let (count, isAll) = try await microblog.moderation.deletePictures(of: name, by: user)
                return FlashMessage(
                    isAll
                        ? say("All pictures by \(name) have been deleted.")
                        : say(
                            "\(count) posts have been deleted, and there are more. Delete all pictures again to continue."
                        ))
            }
        }
    }
}

/// The free space for people's pictures.
struct StorageRoom: Sendable {
    /// Uploads of pictures may soon fail when fewer bytes are free.
    private static let least: UInt64 = 1 << 30

    let text: String
    let isFull: Bool
    /// Whether an admin should free some space.
    let isLow: Bool

    /// - Parameter bytes: the free space, or nil if it is not known yet.
    init(_ bytes: UInt64?, _ status: ClusterStatus, _ say: Language) {
        isFull = bytes == 0
        isLow = bytes.map { $0 < Self.least } ?? false
        // Every server has all pictures, so the fullest disk counts.
        let fullest = status.members.filter { $0.pictureRoom != nil }.min { $0.pictureRoom ?? 0 < $1.pictureRoom ?? 0 }
        text =
            switch (bytes, fullest) {
            case (nil, _): say("Not measured yet")
            case (0, let server?): say("The disk of server \(server.name) is nearly full: people cannot add pictures")
            case (0, nil): say("A disk is nearly full: people cannot add pictures")
            case (let bytes?, _): say("\(say.number(Int(clamping: bytes >> 20))) MB free for pictures")
            }
    }
}

struct StorageView: FramedView {
    struct Person: Encodable, Sendable {
        var user: String
        /// One cell for each column.
        var cells: [String]
    }

    var frame: Frame
    var tabs: [PageTab]
    var room: String
    /// Whether the disk is full, or will be soon.
    var isFull: Bool
    /// The columns' headings.
    var columns: [String]
    /// The number and size of the pictures in previews of links.
    var previews: String
    var hasPeople: Bool
    var people: [Person]

    static func text(_ usage: PictureUsage, _ say: Language) -> String {
        say("\(say.number(usage.count)) (\(say.number(PictureUsage.megabytes(usage.bytes))) MB)")
    }
}
