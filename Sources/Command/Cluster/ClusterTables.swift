import ClusterStatus
import Localization
import Raft
import WebBasics

/// The cluster as a table for people, with a line for each member.
extension ClusterStatus {
    /// A symbol for the member's role, which makes the leader easy to find.
    static func mark(_ member: MemberStatus) -> String {
        if !member.isReachable { return "✗" }
        return switch member.role {
        case .leader: "★"
        case .follower: "●"
        case .learner: "◌"
        case .candidate, .unknown: "○"
        }
    }

    /// The table of `starling cluster status`: the state of each member.
    var lines: [String] {
        var table = Table(
            ("", .left), ("SERVER", .left), ("ROLE", .left), ("TERM", .right), ("COMMIT", .right), ("APPLIED", .right),
            ("TRAILS BY", .right), ("ROUND TRIP", .right), ("PAGE", .left))
        for member in members {
            table.add(
                Self.mark(member), member.name, member.shownRole, Self.text(member.term?.rawValue),
                Self.text(member.commitIndex?.rawValue), Self.text(member.appliedIndex?.rawValue),
                Self.text(member.trailsBy), member.shownRoundTrip, member.page)
        }
        return table.lines + siteProblems.flatMap(\.lines)
    }

    /// The table of `starling cluster members`: also their ids, versions and peer addresses.
    var memberLines: [String] {
        var table = Table(
            ("", .left), ("SERVER", .left), ("ID", .left), ("ROLE", .left), ("VOTER", .left), ("TERM", .right),
            ("COMMIT", .right), ("APPLIED", .right), ("TRAILS BY", .right), ("ROUND TRIP", .right), ("VERSION", .left),
            ("PEERS AT", .left))
        for member in members {
            table.add(
                Self.mark(member), member.name, member.id.description, member.shownRole,
                member.isVoter ? "yes" : member.isPromoted ? "soon" : "no", Self.text(member.term?.rawValue),
                Self.text(member.commitIndex?.rawValue), Self.text(member.appliedIndex?.rawValue),
                Self.text(member.trailsBy), member.shownRoundTrip, member.version ?? "-", member.peerAddress)
        }
        return table.lines
    }

    private static func text(_ number: UInt64?) -> String {
        number.map { Figures.grouped(Int(clamping: $0)) } ?? "-"
    }
}

extension MemberStatus {
    /// Members publish their address, but not whether they use TLS. Those at port 443 do.
    fileprivate var page: String {
        let host = httpAddress.hasSuffix(":443") ? httpAddress.dropLast(4) : nil
        return host.map { "https://\($0)/" } ?? "http://\(httpAddress)/"
    }

    fileprivate var shownRole: String { isReachable ? role.rawValue : "unreachable" }
    fileprivate var shownRoundTrip: String {
        roundTripMilliseconds.map { "\(Figures.decimal($0, 2)) ms" } ?? "-"
    }
}

extension SiteProblem {
    fileprivate var lines: [String] {
        ["problem: \(title)", "    \(consequence)", "    \(remedy)"]
            + (command ?? "").split(separator: "\n").map { "        \($0)" }
    }
}

extension ClusterStatus.Event {
    var line: String { "\(Timestamp.iso8601(milliseconds: millisecondsSince1970))  \(text)" }
}
