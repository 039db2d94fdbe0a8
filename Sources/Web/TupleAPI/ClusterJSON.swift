import ClusterStatus
import Localization
import Raft
import TupleJSON
import TupleSpace
import WebBasics
import ZeroMQ

/// The cluster's status as JSON.
enum ClusterJSON {
    static func json(_ status: ClusterStatus) -> JSON {
        [
            "cluster_id": .text(status.id.description), "server": .text(status.server), "leader": .text(status.leader),
            "members": .array(status.members.map { record($0).adding(observations($0)) }),
            "joining": .array(status.joining.map(record)),
            "secure_pages": .bool(status.hasSecurePages), "public_address": .text(status.publicAddress),
            "operators": .array(status.operators.map { .string($0.z85) }),
            "commit_latency_ms": json(status.commitLatency), "durable_latency_ms": json(status.durableLatency),
            "time": .text(status.time.map { Timestamp.iso8601(milliseconds: $0) }),
            "clocks_agree": .bool(status.isTimeCertain),
            "clock_corrections": .array(
                status.clockCorrections.list.map { first, ahead in
                    ["first_id": .text(first.description), "ahead_ms": number(ahead)]
                }),
            "tuples": .count(status.tuples), "waiters": .count(status.waiters), "sessions": .count(status.sessions),
            "scarce_pictures": number(status.scarcePictures), "lost_pictures": number(status.lostPictures),
            "slow_disks": .array(status.slowDisks.map { .string($0) }),
            "foreign_servers": .array(status.foreignServers.map { .string($0) }),
            "feature_level": number(status.featureLevel.map { UInt64($0) }),
            "conditions": .array(status.conditions.map { .string($0.rawValue) }),
            "problems": .array(status.problems.map { .string($0) }),
            "site_problems": .array(status.siteProblems.map(json)),
            "events": .array(
                status.events.map {
                    ["time": .text(Timestamp.iso8601(milliseconds: $0.millisecondsSince1970)), "text": .text($0.text)]
                }),
        ]
    }

    /// The part that outsiders get. Clients recognize a cluster by it. It has no list of problems, because an empty one would mean that all is well.
    static func greeting(_ status: ClusterStatus) -> JSON {
        ["cluster_id": .text(status.id.description), "server": .text(status.server), "members": []]
    }

    /// A server's identity, addresses and key. Nothing else is known of servers that ask to join.
    private static func record(_ member: MemberStatus) -> JSON {
        [
            "id": .text(String(member.id.rawValue)), "name": .text(member.name), "peer": .text(member.peerAddress),
            "client": .text(member.clientAddress), "http": .text(member.httpAddress),
            "public_key": .text(member.publicKey),
        ]
    }

    private static func observations(_ member: MemberStatus) -> JSON {
        [
            "next_public_key": .text(member.nextPublicKey), "voter": .bool(member.isVoter),
            "promoted_when_caught_up": .bool(member.isPromoted), "version": .text(member.version),
            "role": .text(member.role.rawValue), "reachable": .bool(member.isReachable),
            "term": number(member.term?.rawValue), "commit_index": number(member.commitIndex?.rawValue),
            "applied_index": number(member.appliedIndex?.rawValue), "last_index": number(member.lastIndex?.rawValue),
            "match_index": number(member.matchIndex?.rawValue), "trails_by": number(member.trailsBy),
            "round_trip_ms": member.roundTripMilliseconds.map(number) ?? .null,
            "clock_ahead_ms": member.clock.map { .int($0.aheadMilliseconds) } ?? .null,
            "missing_pictures": number(member.missingPictures), "durable_index": number(member.durableIndex?.rawValue),
        ]
    }

    /// Every member can read this, so it has no `detail`.
    private static func json(_ problem: SiteProblem) -> JSON {
        [
            "kind": .string(problem.kind.rawValue), "servers": .array(problem.servers.map { .string($0) }),
            "title": .string("\(problem.title)"), "consequence": .string("\(problem.consequence)"),
            "remedy": .string("\(problem.remedy)"), "command": .text(problem.command),
        ]
    }

    /// An object of `p50`, `p99` and so on.
    private static func json(_ percentiles: [ClusterStatus.Percentile]) -> JSON {
        .object(percentiles.map { .init($0.name, number($0.milliseconds)) })
    }

    private static func number(_ value: UInt64?) -> JSON { value.map { .int(Int64(clamping: $0)) } ?? .null }
    private static func number(_ value: Double) -> JSON { value.isFinite ? .double(value) : .null }
}

// MARK: - Reading

extension ClusterJSON {
    /// Fields may be missing, because earlier releases send fewer.
    static func status(_ json: JSON) throws(InvalidJSONValue) -> ClusterStatus {
        guard let id = json["cluster_id"]?.word.flatMap({ UInt64($0, radix: 16) }), id != 0,
            let server = json["server"]?.word
        else { throw InvalidJSONValue(path: "cluster_id", reason: "a cluster's id and a server's name are missing") }
        var status = ClusterStatus(id: ClusterID(id), server: server)
        status.leader = json["leader"]?.word
        for member in json["members"]?.elements ?? [] { status.members.append(try self.member(member)) }
        for member in json["joining"]?.elements ?? [] { status.joining.append(try self.member(member)) }
        status.hasSecurePages = json["secure_pages"]?.flag ?? false
        status.publicAddress = json["public_address"]?.word
        status.operators = (json["operators"]?.elements ?? []).compactMap { $0.word.flatMap(CurvePublicKey.init(z85:)) }
        status.commitLatency = percentiles(json["commit_latency_ms"])
        status.durableLatency = percentiles(json["durable_latency_ms"])
        status.time = json["time"]?.word.flatMap(Timestamp.milliseconds)
        status.isTimeCertain = json["clocks_agree"]?.flag ?? true
        status.clockCorrections = ClockCorrections(
            (json["clock_corrections"]?.elements ?? []).compactMap { entry in
                guard let first = entry["first_id"]?.word.flatMap({ UInt64($0) }), let ahead = entry["ahead_ms"]?.count
                else { return nil }
                return (TupleID(first), ahead)
            })
        status.tuples = Int(json["tuples"]?.integer ?? 0)
        status.waiters = Int(json["waiters"]?.integer ?? 0)
        status.sessions = Int(json["sessions"]?.integer ?? 0)
        status.lostPictures = json["lost_pictures"]?.count ?? 0
        status.slowDisks = (json["slow_disks"]?.elements ?? []).compactMap(\.word)
        status.foreignServers = (json["foreign_servers"]?.elements ?? []).compactMap(\.word)
        status.featureLevel = json["feature_level"]?.count.map { UInt32(clamping: $0) }
        status.conditions = (json["conditions"]?.elements ?? []).compactMap { $0.word.flatMap(SiteCondition.init) }
        status.problems = (json["problems"]?.elements ?? []).compactMap(\.word)
        status.listedProblems = json["site_problems"]?.elements?.map(problem)
        status.events = (json["events"]?.elements ?? []).compactMap { event in
            guard let time = event["time"]?.word.flatMap(Timestamp.milliseconds), let text = event["text"]?.word
            else { return nil }
            return .init(millisecondsSince1970: time, text: text)
        }
        return status
    }

    /// A kind of a later release must still count as a problem.
    private static func problem(_ json: JSON) -> SiteProblem {
        func phrase(_ name: String) -> Phrase { Phrase(verbatim: json[name]?.word ?? "") }
        var problem = SiteProblem(
            json["kind"]?.word.flatMap(SiteProblem.Kind.init) ?? .serverSick,
            of: (json["servers"]?.elements ?? []).compactMap(\.word), phrase("title"),
            consequence: phrase("consequence"), remedy: phrase("remedy"))
        problem.command = json["command"]?.word
        return problem
    }

    private static func member(_ json: JSON) throws(InvalidJSONValue) -> MemberStatus {
        guard let id = json["id"]?.word.flatMap({ UInt64($0) }), let name = json["name"]?.word,
            let peer = json["peer"]?.word, let client = json["client"]?.word, let http = json["http"]?.word
        else {
            throw InvalidJSONValue(
                path: "members", reason: "each has an id, a name, and the addresses peer, client and http")
        }
        var member = MemberStatus(
            Member(
                id: NodeID(id), name: name, peerAddress: peer, clientAddress: client, httpAddress: http,
                role: json["voter"]?.flag == true ? .voter : .learner,
                publicKey: try key(json["public_key"], of: name) ?? [],
                nextPublicKey: try key(json["next_public_key"], of: name),
                promoteWhenCaughtUp: json["promoted_when_caught_up"]?.flag ?? false))
        member.role = json["role"]?.word.flatMap(MemberStatus.Role.init) ?? .unknown
        member.isReachable = json["reachable"]?.flag ?? false
        member.version = json["version"]?.word
        member.term = json["term"]?.count.map { Term($0) }
        member.commitIndex = json["commit_index"]?.count.map { LogIndex($0) }
        member.appliedIndex = json["applied_index"]?.count.map { LogIndex($0) }
        member.lastIndex = json["last_index"]?.count.map { LogIndex($0) }
        member.durableIndex = json["durable_index"]?.count.map { LogIndex($0) }
        member.matchIndex = json["match_index"]?.count.map { LogIndex($0) }
        member.trailsBy = json["trails_by"]?.count
        member.roundTripMilliseconds = json["round_trip_ms"]?.number
        member.clock = json["clock_ahead_ms"]?.integer.map { ClockDeviation(aheadMilliseconds: $0) }
        member.missingPictures = json["missing_pictures"]?.count
        return member
    }

    private static func key(_ json: JSON?, of name: String) throws(InvalidJSONValue) -> [UInt8]? {
        guard let text = json?.word, !text.isEmpty else { return nil }
        guard let key = CurvePublicKey(z85: text) else {
            throw InvalidJSONValue(
                path: "members", reason: "the public key of server \(name) is not 40 characters of Z85")
        }
        return key.bytes
    }

    private static func percentiles(_ json: JSON?) -> [ClusterStatus.Percentile] {
        guard case .object(let members)? = json else { return [] }
        return members.compactMap { member in
            guard let percent = Double(member.name.dropFirst()), let milliseconds = member.value.number else {
                return nil
            }
            return .init(percent: percent, milliseconds: milliseconds)
        }
    }
}

extension JSON {
    fileprivate var word: String? { if case .string(let text) = self { text } else { nil } }
    fileprivate var flag: Bool? { if case .bool(let value) = self { value } else { nil } }
    fileprivate var elements: [JSON]? { if case .array(let elements) = self { elements } else { nil } }
    fileprivate var count: UInt64? { integer.flatMap { UInt64(exactly: $0) } }
    fileprivate var number: Double? {
        switch self {
        case .int(let value): Double(value)
        case .double(let value): value
        default: nil
        }
    }
}

extension JSONText {
    /// The response to `GET /v1/cluster`.
    package static func text(of status: ClusterStatus) -> String { ClusterJSON.json(status).text }

    /// Reads the response to `GET /v1/cluster` of this release or an earlier one.
    package static func status(_ text: String) throws(Invalid) -> ClusterStatus {
        let json = try parse(text)
        do throws(InvalidJSONValue) {
            return try ClusterJSON.status(json)
        } catch {
            throw Invalid(description: error.description)
        }
    }
}
