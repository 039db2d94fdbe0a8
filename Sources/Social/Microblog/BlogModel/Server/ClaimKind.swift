import Federation
import TupleSpace

/// The kinds of work for which a server writes a `Claim`.
enum ClaimKind: String, CaseIterable, Sendable {
    case autoDeletion = "auto-deletion"
    case backup, mailing, portraits, push, sender
    case blocklistRefresh = "blocklist refresh"
    case certificate = "certificate claim"
    case linkPreview = "link preview"
    /// The id of the video follows in the same field.
    case conversion = "conversion "

    /// Only servers may write in these spaces.
    var space: String { [.sender, .blocklistRefresh].contains(self) ? FederationSpaces.hosts : BlogSpaces.settings }

    /// The fields that tell one piece of such work from another.
    fileprivate var columns: [String] {
        switch self {
        case .autoDeletion, .backup, .portraits, .sender, .blocklistRefresh, .conversion: []
        case .mailing: ["mail"]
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
struct ClaimKey: Sendable {
    let kind: ClaimKind
    /// The fields of the claim's tuple before its state.
    let fields: [Value]

    static let autoDeletion = Self(.autoDeletion)
    static let backup = Self(.backup)
    static let blocklistRefresh = Self(.blocklistRefresh)
    static let portraits = Self(.portraits)
    static let sender = Self(.sender)

    static func certificate(host: Value) -> Self { Self(.certificate, ["host": host]) }
    static func linkPreview(digest: Value) -> Self { Self(.linkPreview, ["digest": digest]) }
    static func mailing(mail: Value) -> Self { Self(.mailing, ["mail": mail]) }

    static func push(subscription: Value, notification: Value) -> Self {
        Self(.push, ["subscription": subscription, "notification": notification])
    }

    static func conversion(video: TupleID) -> Self {
        Self(kind: .conversion, fields: [.string("\(ClaimKind.conversion.rawValue)\(video)")])
    }
}

extension ClaimKey {
    private init(_ kind: ClaimKind, _ values: KeyValuePairs<String, Value> = [:]) {
        assert(values.map(\.key) == kind.columns, "\(kind.shape) has other columns")
        self.init(kind: kind, fields: [.string(kind.rawValue)] + values.map(\.value))
    }
}
