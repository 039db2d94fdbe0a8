import Pictures
import RecordCoding
import TupleSpace

/// The colours and pictures that admins chose for the site.
package struct SiteLook: Sendable {
    package var theme: Theme?
    package var pictures: [SitePicture.Kind: SitePicture]

    /// The picture for apps and for previews of links.
    package var thumbnail: SitePicture? { pictures[.cover] ?? pictures[.icon] ?? pictures[.logo] }

    /// The first field of `("accent", 0xRRGGBB)` in the settings.
    enum AccentColumn: Int, CaseIterable { case colour }
    static let accentLayout = RecordLayout<AccentColumn>(
        "accent", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    static func accentFields(colour: Value) -> [Value] {
        accentLayout.fields {
            switch $0 {
            case .colour: colour
            }
        }
    }
}

/// A picture of the site. It belongs to no user, so it outlasts the admin who uploaded it. Its record's description names its kind.
package struct SitePicture: Sendable {
    package enum Kind: String, CaseIterable, Sendable {
        case logo, icon, cover

        /// A logo keeps its shape. The other pictures are cropped.
        package var use: PictureRequest.Use {
            switch self {
            case .logo: .post
            case .icon: .icon
            case .cover: .header
            }
        }

        var removal: Transaction.Step {
            .takeIfAny(
                space: BlogSpaces.media,
                .init(
                    PictureRecord.layout.template([.owner: .name(SitePicture.owner), .description: .string(rawValue)])))
        }
    }

    static let owner = AccountName(":site:")

    package let id: TupleID
    package let kind: Kind
    package let record: PictureRecord

    init?(_ record: PictureRecord, id: TupleID) {
        guard record.owner == Self.owner, let kind = Kind(rawValue: record.description) else { return nil }
        self.id = id
        self.kind = kind
        self.record = record
    }

    package var path: String { "/site/\(kind.rawValue)?v=\(id)" }
    package var smallPath: String { "/site/\(kind.rawValue)/small?v=\(id)" }
    /// The size as manifests and apps expect it: `400x400`.
    package var size: String { "\(record.width)x\(record.height)" }
}

extension SiteService {
    private static let accent = SiteLook.accentLayout.template()

    package var look: SiteLook { index.read { SiteLook(theme: $0.settings.theme.value, pictures: $0.media.site) } }

    /// - Parameter colour: nil for Starling's own colours.
    package func setAccent(_ colour: Colour?, by admin: Administrator) async throws {
        var steps: [Transaction.Step] = [.takeIfAny(space: BlogSpaces.settings, .init(Self.accent))]
        if let colour {
            steps.append(.write(SiteLook.accentFields(colour: .int(Int64(colour.number))), to: BlogSpaces.settings))
        }
        try await database.commit(steps + [.auditEntry("site look", admin.name, "", "accent")], byAdmin: admin)
    }

    /// Reads the accent colour from the cluster, for programs without an index.
    package func readAccent() async throws -> Colour? {
        try await read(Self.accent).flatMap { SiteLook.accentLayout.row($0) }?[.colour].int.map { Colour($0) }
    }

    package func remove(_ kind: SitePicture.Kind, by admin: Administrator) async throws {
        try await database.commit(
            [kind.removal, .auditEntry("site look", admin.name, "", kind.rawValue)], byAdmin: admin)
    }
}

extension PictureService {
    /// Gives the site a picture that an admin has just uploaded. The upload itself expires.
    package func setSitePicture(_ kind: SitePicture.Kind, to upload: TupleID, by user: SignedInUser) async throws {
        // Older servers have no route for the picture.
        try database.require(.siteLook)
        guard let found = try await stored(upload), found.record.owner == user.name else { throw BlogError.noRecord }
        var record = found.record
        guard record.kind == .image else { throw BlogError(.videoOrSound) }
        record.owner = SitePicture.owner
        record.description = kind.rawValue
        try await database.commit(
            [
                kind.removal, .write(record.fields(found.content), to: BlogSpaces.media),
                .auditEntry("site look", user.name, "", kind.rawValue),
            ], byAdmin: .user(user))
    }
}

extension BlogDatabase {
    /// Runs the steps for an admin or an operator.
    func commit(_ steps: [Transaction.Step], byAdmin admin: Administrator) async throws {
        try await commit(BlogTransaction(by: admin, atLeast: .admin, steps))
    }
}
