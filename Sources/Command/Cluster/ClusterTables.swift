import ClusterStatus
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
        return table.lines + conditions.map(\.text) + foreignLines + pictureLines + diskLines + clockLines
    }

    private var foreignLines: [String] {
        foreignServers.map {
            "the listed server \($0) belongs to another cluster, and serves another site: stop the servers of the unwanted cluster, and empty their data directories"
        }
    }

    private var pictureLines: [String] {
        func files(_ count: UInt64) -> String {
            "\(Self.text(count)) picture \(count == 1 ? "file has" : "files have")"
        }
        let lacking = lackingPictures.map { "\($0.name) lacks \(Self.text($0.missingPictures))" }
        let scarce =
            "\(files(scarcePictures)) too few copies (\(lacking.joined(separator: ", "))): replace no disk until they are copied"
        let lost = "\(files(lostPictures)) no copy on any server: see docs/administration/troubleshooting.md"
        return (lacking.isEmpty ? [] : [scarce]) + (lostPictures == 0 ? [] : [lost])
    }

    private var diskLines: [String] { slowDisks.map { "the disk of \($0) is slow, and writes wait for it" } }

    private var clockLines: [String] {
        guard !wrongClocks.isEmpty else { return [] }
        return wrongClocks.map { "the clock of \($0.member.name) is wrong: \($0.clock.words)" } + [
            isTimeCertain
                ? "set it, and have NTP keep it right; the cluster follows the other clocks"
                : "no majority of the clocks agrees: see which is right, set the others, and have NTP keep them right"
        ]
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

extension ClusterStatus.Event {
    var line: String { "\(Timestamp.iso8601(milliseconds: millisecondsSince1970))  \(text)" }
}
