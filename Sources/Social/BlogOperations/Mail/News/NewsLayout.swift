import BlogText
import BlogModel
import BlogStore
import Localization

/// Arranges entries as the subject and the paragraphs of one mail. The news comes first in both.
struct NewsLayout {
    private let sections: [[NewsEntry]]
    private let leftOut: Int
    private let say: Language

    /// - Parameter entries: at least one, the oldest first.
    init(_ entries: [NewsEntry], _ say: Language) {
        var sections: [[NewsEntry]] = []
        for entry in entries {
            if let place = sections.firstIndex(where: { $0[0].section == entry.section }) {
                sections[place].append(entry)
            } else {
                sections.append([entry])
            }
        }
        // The longest section loses its oldest entries, so that chat in one group pushes out no news in another.
        leftOut = max(0, entries.count - BlogLimits.bundledPosts)
        for _ in 0..<leftOut {
            let longest = sections.indices.reversed().max { sections[$0].count < sections[$1].count } ?? 0
            sections[longest].removeFirst()
        }
        (self.sections, self.say) = (sections.filter { !$0.isEmpty }, say)
    }

    private var count: Int { sections.reduce(leftOut) { $0 + $1.count } }

    var subject: String {
        let first = sections[0][0]
        let line = first.group.isEmpty ? first.headline : "\(first.group): \(first.headline)"
        return count == 1 ? line : say("\(line) (and \(String(count - 1)) more)")
    }

    /// - Parameter site: the site's public address.
    func paragraphs(at site: String) -> [String] {
        let rest =
            leftOut == 0
            ? [] : [say("Further posts, for which this mail has no room: \(leftOut)") + "\n" + site + "/home"]
        return sections.enumerated().flatMap { paragraphs(of: $1, hasHeading: $0 > 0, at: site) } + rest
    }

    private func paragraphs(of section: [NewsEntry], hasHeading: Bool, at site: String) -> [String] {
        let (first, last) = (section[0], section[section.count - 1])
        // Beside other posts, no text may look like the beginning of somebody else's.
        let indent = count == 1 ? "" : "   "
        var sources = [first.author, first.group].filter { !$0.isEmpty }
        var texts = hasHeading ? ["───── \(sources.popLast() ?? "")".trimmed] : []
        for entry in section {
            let text = entry.lines.enumerated().map { $0 == 0 || $1.isEmpty ? $1 : indent + $1 }.joined(separator: "\n")
            if text != texts.last { texts.append(text) }
        }
        if let path = last.answerPath { texts.append(say("Answer without signing in:") + "\n" + site + path) }
        let paths = section.dropLast().filter(\.needsLink).map(\.path)
        let link = (paths + [section.count == 1 ? last.path : last.sectionPath ?? last.path]).map { site + $0 }
            .joined(separator: "\n")
        return texts + [sources.isEmpty ? link : sources.joined(separator: " · ") + "\n" + link]
    }
}
