import HTMLTemplates
import Localization
import Microblog
import MicroblogHTTP
import TupleSpace

/// The parts that the frame has on a site for members: the user's groups, and their next dates.
struct ClubFrame: Encodable, Sendable {
    /// Items of a list, or nil if the user is in no group.
    var groups: HTML?
    /// Nil on pages that need the room, and on the agenda, which has the same dates.
    var dates: Dates?

    struct Dates: Encodable, Sendable {
        /// Items of a list, or nil if nothing is planned.
        var items: HTML?
        /// Whether narrow windows show the first date, as a line below the header.
        var isPinned: Bool
    }
}

/// Makes those parts. Every page has them, so they are plain code, and each user's last result is kept.
struct ClubFrames: PagePart {
    struct GroupLink: Sendable {
        let url: String
        let content: HTML
    }

    struct DatesSource: Equatable, Sendable {
        let dates: [NextDate]
        /// A distant date has its year, so the HTML also depends on the day.
        let day: UInt64
    }

    /// The page "Groups" and the agenda have the others.
    private static let shownGroups = 12
    private static let shownDates = 4

    let parts: PageParts

    func frame(of user: SignedInUser, at path: String, _ place: Frame.Place?, isWide: Bool, _ say: Language) async
        -> ClubFrame
    {
        var club = ClubFrame(groups: groupItems(of: user, at: path, say))
        // The page itself reports a server that cannot read.
        if !isWide, place != .events, let dates = try? await events.nextDates(of: user, limit: Self.shownDates) {
            club.dates = .init(items: dateItems(dates, of: user, say), isPinned: place == .home && !dates.isEmpty)
        }
        return club
    }

    private func groupItems(of user: SignedInUser, at path: String, _ say: Language) -> HTML? {
        let labels = groups.labels(of: user)
        let links = parts.groupLinks.result(for: labels, of: user.name, say) { Self.links(to: labels, say) }
        guard !links.isEmpty else { return nil }
        let isInGroup = path.hasPrefix("/groups/")
        var html: HTML = ""
        for link in links {
            let isCurrent = isInGroup && (path == link.url || path.hasPrefix(link.url + "/"))
            html += "<li><a href=\"\(link.url)\"\(isCurrent ? " aria-current=\"true\"" : "")>\(link.content)</a></li>"
        }
        return html
    }

    /// The order is that of the titles, so that each link keeps its place.
    private static func links(to labels: [GroupLabel], _ say: Language) -> [GroupLink] {
        labels.map { (key: $0.id == .everybody ? "" : Spelling.loose($0.title), label: $0) }
            .sorted { ($0.key, $0.label.id) < ($1.key, $1.label.id) }.prefix(shownGroups).map { _, label in
                let initial = GroupInitial(label, say)
                return GroupLink(
                    url: PagePath.group(label.id),
                    content: """
                        <span class="initial" data-hue="\(String(initial.hue))" aria-hidden="true">\(initial.letter)</span>\
                        <span dir="auto">\(label.shownTitle(say))</span>
                        """)
            }
    }

    private func dateItems(_ dates: [NextDate], of user: SignedInUser, _ say: Language) -> HTML? {
        guard !dates.isEmpty else { return nil }
        let now = clock.now
        return parts.nextDates.result(for: .init(dates: dates, day: now.dayNumber), of: user.name, say) {
            dates.map { date -> HTML in
                let title: HTML = "<a href=\"\(date.path)\" dir=\"auto\">\(date.title)</a>"
                return
                    "<li>\(EventDate(EventPlan(date.occasion), seenFrom: now, say).html(title: title, note: ""))</li>"
            }.joined()
        }
    }
}

extension NextDate {
    /// Only the agenda has the later weeks.
    var path: String { isCalculated ? "/events" : PagePath.id(ofPost: id) }
}
