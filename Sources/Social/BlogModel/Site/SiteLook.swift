import Pictures
import RecordCoding
import TupleSpace

/// The colours and pictures that admins chose for the site.
package struct SiteLook: Sendable {
    package var theme: Theme?
    package var pictures: [SitePicture.Kind: SitePicture]

    package init(theme: Theme? = nil, pictures: [SitePicture.Kind: SitePicture]) {
        self.theme = theme
        self.pictures = pictures
    }

    /// The picture for apps and for previews of links.
    package var thumbnail: SitePicture? { pictures[.cover] ?? pictures[.icon] ?? pictures[.logo] }

    /// The first field of `("accent", 0xRRGGBB)` in the settings.
    package enum AccentColumn: Int, CaseIterable { case colour }
    package static let accentLayout = RecordLayout<AccentColumn>(
        "accent", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)

    package static func accentFields(colour: Value) -> [Value] {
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

        package var removal: Transaction.Step {
            .takeIfAny(
                space: BlogSpaces.media,
                .init(
                    PictureRecord.layout.template([.owner: .name(SitePicture.owner), .description: .string(rawValue)])))
        }
    }

    package static let owner = AccountName(":site:")

    package let id: TupleID
    package let kind: Kind
    package let record: PictureRecord

    package init?(_ record: PictureRecord, id: TupleID) {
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
