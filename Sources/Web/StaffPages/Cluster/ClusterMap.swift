import ClusterStatus
import HTMLTemplates
import MicroblogHTTP
import Localization

/// Draws the servers as this one sees them: itself in the middle, the others around it, and the round trip on each link. This server does not know
/// the links between the others. Rotations give each position, so no sines are needed.
enum ClusterMap {
    /// The distance between the centres of two servers.
    private static let distance = 150
    private static let radius = 34

    static func svg(_ status: ClusterStatus, _ say: Language) -> HTML {
        let others = status.members.filter { $0.name != status.server }
        let here = status.members.first { $0.name == status.server }
        let links = others.enumerated().map { index, member in
            link(to: member, angle: 90 + index * 360 / others.count, say)
        }
        let label = labelText(others, of: status, say)
        // One or two other servers stand at the sides, so the map needs no space above and below.
        let (top, height) = others.count <= 2 ? (-40, 80) : (-190, 380)
        return """
            <svg class="map" viewBox="-190 \(top) 380 \(height)" role="img" aria-label="\(label)">\(links.joined())\
            \(here.map { node($0, isHere: true, say) } ?? "")</svg>
            """
    }

    private static func link(to member: MemberStatus, angle: Int, _ say: Language) -> HTML {
        let trip =
            member.isReachable
            ? member.roundTripMilliseconds.map { "\(Figures.milliseconds($0)) ms" } ?? ""
            : say("no answer")
        let kind = member.isReachable ? "link" : "link down"
        return """
            <g transform="rotate(\(angle))"><line class="\(kind)" y1="-\(radius)" y2="\(radius - distance)"/>\
            <g transform="translate(0 -\(distance / 2)) rotate(-\(angle))"><text class="trip" y="4">\(trip)</text></g>\
            <g transform="translate(0 -\(distance)) rotate(-\(angle))">\(node(member, isHere: false, say))</g></g>
            """
    }

    private static func node(_ member: MemberStatus, isHere: Bool, _ say: Language) -> HTML {
        let kind = member.isReachable ? member.role.rawValue : "down"
        let role =
            switch (member.isReachable, member.role) {
            case (false, _): say("down")
            case (_, .leader): say("leader")
            default: isHere ? say("here") : ""
            }
        return """
            <g class="node \(kind)\(isHere ? " here" : "")"><circle r="\(radius)"/><text y="\(role.isEmpty ? 5 : -1)">\(member.name.prefix(8))</text>\
            <text class="role" y="15">\(role)</text></g>
            """
    }

    /// Describes the map in a sentence.
    private static func labelText(_ others: [MemberStatus], of status: ClusterStatus, _ say: Language) -> String {
        guard !others.isEmpty else { return say("\(status.server) is the only server.") }
        let answers = others.map { member in
            guard member.isReachable else { return say("\(member.name) does not answer") }
            guard let trip = member.roundTripMilliseconds else { return say("\(member.name) answers") }
            return say("\(member.name) answers in \(Figures.milliseconds(trip)) ms")
        }
        let all = answers.joined(separator: "; ")
        return say("Seen from \(status.server): \(all)")
    }
}
