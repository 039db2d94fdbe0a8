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
    private var columns: [String] {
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

    /// The first fields of the claim's tuple.
    func key(_ values: [Value]) -> [Value] {
        guard self == .conversion, let id = values.first?.id else { return [.string(rawValue)] + values }
        return [.string("\(rawValue)\(id)")]
    }
}
