import Localization
import Microblog
import MicroblogHTTP
import RichText

extension Account {
    /// The person's name for titles, labels and other plain text. It leaves out the codes of a remote person's emoji.
    package var plainName: String {
        let name = remoteEmoji.reduce(displayName ?? "") { $0.replacing(":\($1.code):", with: "") }
        let words = remoteEmoji.isEmpty ? name : name.split(separator: " ").joined(separator: " ")
        return words.isEmpty ? handle.text.clipped(to: 64) : words
    }

    /// The name for places that do not show the handle otherwise.
    var distinctName: String { withHandle(plainName) }
}

extension Account.Role {
    package func label(_ say: Language) -> String {
        switch self {
        case .user: say("Member")
        case .moderator: say("Moderator")
        case .admin: say("Admin")
        }
    }
}

extension Account.Standing {
    /// The words beside the name of somebody who cannot sign in.
    package func label(_ say: Language) -> String? {
        switch self {
        case .suspended: say("suspended")
        case .left: say("has left")
        case .active, .deleted: nil
        }
    }
}
