import BlogModel
import BlogStore
import Federation
import Pictures
import TupleSpace

extension PictureService {
    /// Gives the site a picture that an admin has just uploaded. The upload itself expires.
    package func setSitePicture(_ kind: SitePicture.Kind, to upload: TupleID, by user: SignedInUser) async throws {
        guard let found = try await stored(upload), found.record.owner == user.name else { throw BlogError.noRecord }
        var record = found.record
        guard record.kind.isPicture else { throw BlogError(.videoOrSound) }
        record.owner = SitePicture.owner
        record.description = kind.rawValue
        try await database.commit(
            [
                kind.removal, .write(record.fields(found.content), to: BlogSpaces.media),
                .auditEntry("site look", user.name, "", kind.rawValue),
            ], byAdmin: .user(user))
    }
}
