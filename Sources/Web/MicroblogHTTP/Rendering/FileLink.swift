import HTMLTemplates
import Localization
import Microblog
import TupleSpace

/// A post's PDF as a line of text, for apps and other instances. The address is visible, because some apps re-draft a
/// post from its visible text.
package struct FileLink {
    private let label: FileLabel
    private let url: String

    package static func all(in details: PostDetails, origin: String) -> [FileLink] {
        details.attachments.compactMap { file in
            file.label.map { FileLink(label: $0, url: origin + FileLabel.path(of: file.id)) }
        }
    }

    package var text: String { "\(label.line) \(url)" }
    package var html: HTML { "<p>\(label.line) <a href=\"\(url)\">\(url)</a></p>" }

    package static func noticeForRemoteReaders(_ say: Language) -> String {
        say("Only readers with an account on the author’s site can open these files.")
    }

    /// Finds `text` in a line. The author may have typed before it, or behind it.
    package static func first(in line: Substring) -> (file: TupleID, range: Range<String.Index>)? {
        guard let start = line.firstIndex(of: FileLabel.sign) else { return nil }
        let pattern = #/[^/]{1,220}pdf\s?\(\d+\s?[kM]B\)\s?https?://[^/\s]+/files/(\d+)/#
        guard let match = line[start...].prefixMatch(of: pattern), let file = TupleID(String(match.1)) else {
            return nil
        }
        return (file, match.range)
    }
}
