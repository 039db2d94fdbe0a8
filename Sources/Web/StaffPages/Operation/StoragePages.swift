import ClusterStatus
import HTTPServer
import Localization
import Microblog
import WebPages

/// The page that shows the free space, and the people who use the most.
struct StoragePages: PageArea {
    /// The page lists only the people who use the most.
    private static let shownPeople = 100

    let parts: PageParts

    func addRoutes(to routes: inout Routes) {
        viewers.onPage(&routes, AdminPage.storage.rawValue, needs: .admin) { _, viewer, _ in
            let say = viewer.say
            let room = StorageRoom(self.pictures.pictureRoom, await cluster.snapshot(), say)
            let pictures = self.pictures.pictureUsage()
            let tuples = try await site.tupleUsage()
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
                frame: await frames.frame(say("Storage"), at: AdminPage.storage.rawValue, viewer),
                tabs: adminTabs.tabs(.storage, viewer), room: room.text, isFull: room.isLow,
                columns: [say("Pictures"), say("Tuples")],
                previews: StorageView.text(self.pictures.previewUsage, say),
                hasPeople: !people.isEmpty, people: people)
            return .page(view, template: "storage")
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
