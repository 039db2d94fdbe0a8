import BlogText
import Localization

/// The choices of a group's owners.
package struct GroupSettings: Equatable, Sendable {
    package var title: String
    package var description: String
    /// Whether every member of the site can find, read and join the group.
    package var isOpen: Bool
    package var onlyOwnersPost: Bool

    package init(title: String, description: String = "", isOpen: Bool = false, onlyOwnersPost: Bool = false) {
        self.title = title
        self.description = description
        self.isOpen = isOpen
        self.onlyOwnersPost = onlyOwnersPost
    }

    /// The title as it is stored: one line, without invisible characters around it.
    package var plainTitle: String {
        let words = title.unicodeScalars.split {
            $0.properties.isWhitespace || $0.properties.generalCategory == .control
        }
        return PostRules.plain(title: words.map { String($0) }.joined(separator: " "))
    }

    package var plainDescription: String { PostRules.plain(message: description) }

    package var titleProblem: BlogError? {
        if plainTitle.isEmpty { return BlogError(.invalid, "Give the group a title.") }
        return Self.problem(of: plainTitle, limit: GroupLimits.titleLength)
    }

    package var descriptionProblem: BlogError? {
        Self.problem(of: plainDescription, limit: GroupLimits.descriptionLength)
    }

    private static func problem(of text: String, limit: Int) -> BlogError? {
        // One character can have any number of bytes.
        guard text.count > limit || text.utf8.count > limit * 32 else { return nil }
        return BlogError(.invalid, "Shorten this text to \(limit) characters.")
    }
}

package enum GroupLimits {
    package static let titleLength = 60
    package static let descriptionLength = 500
    /// The group of everybody has no such limit.
    package static let members = 5_000
    package static let groupsPerMember = 200
    /// Deleted groups count, because some of their tuples stay. Admins have no such limit.
    package static let foundedPerMember = 50
    package static let groups = 1_000
    package static let addedAtOnce = 100
    package static let pins = 5
    /// For so long, admins can bring a deleted group back.
    package static let keptDays = 30
    /// The owners who hear that somebody has used a link, over all its groups. More notices would not fit into its transaction.
    package static let toldOfJoining = 100
    /// The short names of one group. Each new title adds one.
    package static let names = 20
}

extension BlogError {
    package static let noGroup = BlogError(.notFound, "There is no such group.")
    package static let reservedGroupTitle = BlogError(
        .invalid, "This title is reserved for all members. Choose another one.")
    package static let topicStaysPrivate = BlogError(
        .invalid,
        "This topic has been used as a private group, and opening it would publish its posts. Add readers, or use another topic."
    )
    package static let keptByGroup = BlogError(
        .notAllowed, "This event belongs to its group, which you are no longer in. Ask an owner.")
    package static let staysPrivate = BlogError(
        .invalid, "A private group stays private. Create an open group instead.")
}
