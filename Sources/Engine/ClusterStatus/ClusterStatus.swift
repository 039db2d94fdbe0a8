import Raft
import TupleSpace
import ZeroMQ

/// The cluster as one server sees it. The server's page, `GET /v1/cluster` and `starling cluster` show this.
package struct ClusterStatus: Sendable, Equatable {
    package var id: ClusterID
    /// The name of the server that reports this.
    package var server: String
    /// The leader's name; nil while this server knows none.
    package var leader: String?
    /// Whether this server does not hear the others, or they do not hear it. Programs are not told.
    package var isCutOff = false
    /// The members by name, including this server.
    package var members: [MemberStatus] = []
    /// Servers that recently asked this one to be added.
    package var joining: [MemberStatus] = []
    /// The keys of operators from whom this server takes changes of the cluster.
    package var operators: [CurvePublicKey] = []
    /// Whether people reach the servers' pages by TLS. All servers are taken to be like this one.
    package var hasSecurePages = false
    /// The address at which people reach all servers, such as `https://starling.example`. Nil if each has its own address.
    package var publicAddress: String?
    /// The time from a proposal to its commit, as measured by the leader. Empty if it is unknown.
    package var commitLatency: [Percentile] = []
    /// The time from handing bytes to the log until they are durable on this server.
    package var durableLatency: [Percentile] = []
    /// The cluster's time in milliseconds since 1970. Nil if the server does not report it, as in earlier releases.
    package var time: UInt64?
    /// False while two clocks differ and no majority shows which one is right.
    package var isTimeCertain = true
    /// How far ids are ahead of the cluster's time.
    package var clockCorrections = ClockCorrections()
    package var tuples = 0
    package var waiters = 0
    package var sessions = 0
    /// A limited number of events, the newest first.
    package var events: [Event] = []
    /// This server's activity in each of the last seconds, the oldest first. Its page alone shows this.
    package var recentSeconds: [Second] = []
    /// The terms of the last entries in this server's log, the newest first, and at most `shownEntries`. Its page alone shows them.
    package var lastTerms: [Term] = []
    package static let shownEntries = 12
    /// The used parts of what users may take of the memory, and of the room for posts, from 0 to 1. Programs are not told.
    package var memoryShare = 0.0
    package var postShare = 0.0
    /// Nil while this server cannot read them. Programs are not told.
    package var site: SiteFacts?
    /// The problems that the server has found, if this status was read from its JSON. Use `siteProblems`.
    package var listedProblems: [SiteProblem]?
    /// The number of picture and video files that tuples refer to, and that no server has.
    package var lostPictures: UInt64 = 0
    /// The voters whose slow disks delay every write, by name.
    package var slowDisks: [String] = []
    /// The listed servers that belong to another cluster, by name.
    package var foreignServers: [String] = []
    /// The feature level on which the cluster has agreed. Nil if the server does not report it, as before release 0.4.0.
    package var featureLevel: UInt32?
    /// The conditions under which the site refuses requests, although its servers are healthy.
    package var conditions: [SiteCondition] = []
    /// The reasons why this server is not ready, or cannot write. Releases before 0.4.0 report none.
    package var problems: [String] = []

    package init(id: ClusterID, server: String) {
        self.id = id
        self.server = server
    }

    /// This server as a member; nil while it is not one.
    package var own: MemberStatus? { members.first { $0.name == server } }
    package var voters: [MemberStatus] { members.filter(\.isVoter) }

    /// The next unused letters, which are the server names in the manual.
    package func unusedNames(_ count: Int) -> [String] {
        let letters = (UInt8(ascii: "a")...UInt8(ascii: "z")).map { String(Unicode.Scalar($0)) }
        return Array(letters.filter { name in !members.contains { $0.name == name } }.prefix(max(0, count)))
    }

    /// The members that still have to get picture or video files.
    package var lackingPictures: [MemberStatus] { members.filter { $0.missingPictures ?? 0 > 0 } }
    /// At least this many files have too few copies. There may be more if several members lack different files.
    package var scarcePictures: UInt64 { members.compactMap(\.missingPictures).max() ?? 0 }

    /// The address of a server's own page, such as `https://host:port`. Nil if people reach all servers under one name.
    package func address(of member: MemberStatus) -> String? {
        guard publicAddress == nil, !member.httpAddress.isEmpty else { return nil }
        return "http\(hasSecurePages ? "s" : "")://\(member.httpAddress)"
    }

    /// Corrects what members report about themselves, which is a moment old. There is one leader, and its last report shows how far the others trail.
    package mutating func compare(leader: NodeID?) {
        let newest = members.first { $0.id == leader }?.lastIndex ?? members.compactMap(\.lastIndex).max()
        for i in members.indices {
            // A leader knows which entries are durable elsewhere. If it has just been elected, it does not know yet.
            let known = members[i].matchIndex.flatMap { $0 > .zero ? $0 : nil } ?? members[i].lastIndex
            members[i].trailsBy = newest.flatMap { newest in known.map { UInt64(max(0, newest - $0)) } }
            if !members[i].isReachable {
                members[i].role = .unknown
            } else if members[i].id == leader {
                members[i].role = .leader
            } else if leader != nil, members[i].role == .leader {
                members[i].role = .follower
            }
        }
    }

    /// An election, a change of leader, a snapshot, or something else that a person wants to read later.
    package struct Event: Sendable, Equatable {
        /// The meaning of an event for people who use the site.
        package enum Meaning: Sendable, Equatable {
            case leads(String)
            /// Nothing can be changed until there is another leader.
            case hasNoLeader
            /// The server is so far behind that it is sent everything anew.
            case isFarBehind(String)
            case hasCaughtUp(String)
            /// The server has lost data, and the others repair it.
            case isRepaired(String)
            case hasJoined(String)
            case hasLeft(String)
        }

        /// When the server noticed the event.
        package var millisecondsSince1970: UInt64
        package var text: String
        /// Nil if the event matters only to people who run the servers. Programs are not told.
        package var meaning: Meaning?

        package init(millisecondsSince1970: UInt64, text: String, meaning: Meaning? = nil) {
            self.millisecondsSince1970 = millisecondsSince1970
            self.text = text
            self.meaning = meaning
        }
    }

    package struct Second: Sendable, Equatable {
        /// The number of tuples that were written, removed or replaced.
        package var changes: Double
        /// The average time from a proposal to its commit; nil if this server proposed nothing.
        package var commitMilliseconds: Double?

        package init(changes: Double, commitMilliseconds: Double?) {
            self.changes = changes
            self.commitMilliseconds = commitMilliseconds
        }
    }

    package struct Percentile: Sendable, Equatable {
        /// The percentage, such as 50 or 99.
        package var percent: Double
        package var milliseconds: Double

        package init(percent: Double, milliseconds: Double) {
            self.percent = percent
            self.milliseconds = milliseconds
        }

        /// The name, such as `p50`, `p99` or `p99.9`.
        package var name: String { "p" + (Int(exactly: percent).map { String($0) } ?? percent.description) }
    }
}
