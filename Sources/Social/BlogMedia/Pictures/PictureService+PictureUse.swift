import BlogModel
import BlogStore
import RecordCoding
import TupleSpace

/// Prevents that a picture is posted and deleted at the same moment, perhaps at two servers. Each side writes a tuple that the other must not find,
/// so the first one wins. The tuple stays until all servers know of the change.
extension PictureService {
    private static let shown = PictureUse.shown
    private static let removed = PictureUse.removed
    private static let lease = Timeout.milliseconds(120_000)

    private static func use(_ what: PictureUse, _ image: TupleID, by name: AccountName) -> [Value] {
        what.layout.fields {
            switch $0 {
            case .user: .name(name)
            case .picture: .id(image)
            }
        }
    }

    private static func template(_ what: PictureUse, _ image: TupleID, by name: AccountName) -> Template {
        Template(use(what, image, by: name).map { .literal($0) })
    }

    /// Steps for the transaction that writes a post or profile with these images. They fail if an image was deleted.
    package static func steps(toShow images: [TupleID], by name: AccountName) -> [Transaction.Step] {
        images.flatMap { image -> [Transaction.Step] in
            [
                .absent(space: BlogSpaces.own, .init(template(removed, image, by: name))),
                .write(use(shown, image, by: name), to: BlogSpaces.own, lease: lease),
            ]
        }
    }

    func release(_ image: TupleID, by name: AccountName) async throws {
        try await database.takeAll(Self.template(Self.shown, image, by: name), BlogSpaces.own)
    }

    /// Claims a picture for deletion. From then on, nothing new can show it.
    /// - Returns: false if something began to show it a moment ago.
    package func claimRemoval(of image: TupleID, by name: AccountName) async throws(Failure) -> Bool {
        let steps: [Transaction.Step] = [
            .absent(space: BlogSpaces.own, .init(Self.template(Self.shown, image, by: name))),
            .write(Self.use(Self.removed, image, by: name), to: BlogSpaces.own, lease: Self.lease),
        ]
        do throws(Failure) {
            try await database.submit(BlogTransaction(steps))
            return true
        } catch {
            guard error.code == .statementFailed else { throw error }
            return false
        }
    }

    /// The first of these pictures that was deleted a moment ago.
    func removedPicture(among images: [TupleID], by name: AccountName) async throws(Failure) -> TupleID? {
        for image in images {
            let found = try await server.read(
                Self.template(Self.removed, image, by: name), from: BlogSpaces.own, timeout: .none,
                consistency: .linearizable)
            if found.tuple != nil { return image }
        }
        return nil
    }
}
