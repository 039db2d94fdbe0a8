import Localization
import Microblog

/// The coloured letter or emoji that stands in for a group's picture.
package struct GroupInitial: Sendable {
    /// The number of colours in `groups.css`.
    private static let hues = 6

    package let letter: String
    package let hue: Int

    package init(_ group: GroupLabel, _ say: Language) {
        letter = group.shownTitle(say).drop { $0.isPunctuation || $0.isWhitespace }.prefix(1).uppercased()
        hue = group.id.text.utf8.reduce(0) { $0 + Int($1) } % Self.hues
    }
}
