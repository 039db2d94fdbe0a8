import ClusterStatus
import Localization

/// Advice for operators about a problem with the object store for pictures.
struct PictureStoreView: Encodable, Sendable {
    var heading: String
    var text: String
    /// The object store's error, or the marks of the other clusters.
    var detail: String

    init(_ problem: PictureStoreProblem, _ say: Language) {
        heading = problem.heading(say)
        switch problem {
        case .outOfOrder(let reason):
            text = say("The object store does not work, but everything else does. This is the reason:")
            detail = reason
        case .shared(let marks):
            text = say(
                "Unused pictures stay there, because the other cluster may need them. Give one cluster another folder in the setting object-store. If the other cluster is gone, as after a restore, delete its mark in the bucket:"
            )
            detail = marks.joined(separator: "\n")
        }
    }
}

extension PictureStoreProblem {
    func heading(_ say: Language) -> String {
        switch self {
        case .outOfOrder: say("Pictures cannot be stored")
        case .shared: say("Another cluster uses the same bucket")
        }
    }
}
