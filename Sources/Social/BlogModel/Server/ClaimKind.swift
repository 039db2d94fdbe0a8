import Federation
import TupleSpace

/// The kinds of work for which a server writes a `Claim`.
package enum ClaimKind: String, CaseIterable, Sendable {
    case autoDeletion = "auto-deletion"
    case backup, mailing, portraits, push, sender
    case blocklistRefresh = "blocklist refresh"
    case certificate = "certificate claim"
    case keyAnnouncer = "key announcer"
    case linkPreview = "link preview"
    case accountImport = "importing"
    /// The id of the video follows in the same field.
    case conversion = "conversion "

    /// Only servers may write in these spaces.
    package var space: String {
        [.sender, .blocklistRefresh, .keyAnnouncer].contains(self) ? FederationSpaces.hosts : BlogSpaces.settings
    }

    /// The fields that tell one piece of such work from another.
    fileprivate var columns: [String] {
        switch self {
        case .autoDeletion, .backup, .portraits, .sender, .blocklistRefresh, .keyAnnouncer, .conversion: []
        case .mailing: ["mail"]
        case .accountImport: ["accountID"]
        case .push: ["subscription", "notification"]
        case .certificate: ["host"]
        case .linkPreview: ["digest"]
        }
    }

    /// A claim names no account, and its lease ends it after a restore.
    var shape: RecordShape {
        RecordShape(
            [self == .conversion ? .prefix(rawValue) : .tag(rawValue)]
                + (columns + ["state", "claimant"]).map { .column($0) },
            in: space, limits: .servers(.small, .passing), onAccountDeletion: .unaffected,
            afterRestore: self == .backup ? .custom("removed") : .fromBackup)
    }
}

/// One piece of work that a server can claim.
package struct ClaimKey: Sendable {
    package let kind: ClaimKind
    /// The fields of the claim's tuple before its state.
    package let fields: [Value]

    package static let autoDeletion = Self(.autoDeletion)
    package static let backup = Self(.backup)
    package static let blocklistRefresh = Self(.blocklistRefresh)
    package static let keyAnnouncer = Self(.keyAnnouncer)
    /// The claim on all mail.
    package static let mailing = Self(.mailing, ["mail": .string("news")])
    package static let portraits = Self(.portraits)
    package static let sender = Self(.sender)

    package static func accountImport(account: Value) -> Self { Self(.accountImport, ["accountID": account]) }
    package static func certificate(host: Value) -> Self { Self(.certificate, ["host": host]) }
    package static func linkPreview(digest: Value) -> Self { Self(.linkPreview, ["digest": digest]) }

    package static func push(subscription: Value, notification: Value) -> Self {
        Self(.push, ["subscription": subscription, "notification": notification])
    }

    package static func conversion(video: TupleID) -> Self {
        Self(kind: .conversion, fields: [.string("\(ClaimKind.conversion.rawValue)\(video)")])
    }
}

extension ClaimKey {
    private init(_ kind: ClaimKind, _ values: KeyValuePairs<String, Value> = [:]) {
        assert(values.map(\.key) == kind.columns, "\(kind.shape) has other columns")
        self.init(kind: kind, fields: [.string(kind.rawValue)] + values.map(\.value))
    }
}
