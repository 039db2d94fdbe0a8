import BlogIndexing
import BlogModel
import TupleSpace

/// Bounds what one member's restrictions add to a part of the `LatestState`. Beyond the member's share, it admits only those that restrict somebody:
/// a program can write any number that name no account or quote of this site.
struct CarriedShares {
    /// Each record also counts with its place in the state's tables.
    static let limits = (bytes: 1 << 20, overhead: 200, hostBytes: 255, optionBytes: 1_024)

    private let index: BlogIndex
    private var used: [AccountName: Int] = [:]

    init(_ index: BlogIndex) { self.index = index }

    mutating func admits(_ record: CarriedRights.Record) -> Bool {
        guard record.isOwned, let fact = Fact(record.fields) else { return true }
        let bytes = used[fact.by, default: 0] + record.fields.encodedBytes + Self.limits.overhead
        used[fact.by] = bytes
        if bytes <= Self.limits.bytes || index.read({ Self.restricts(fact, $0) }) { return true }
        index.log.leftOut.report(record.fields, in: record.space, from: .latestState)
        return false
    }

    private static func restricts(_ fact: Fact, _ state: BlogIndex.State) -> Bool {
        func exists(_ name: AccountName) -> Bool {
            state.isLocal(name) || state.federation.actors.contains(name) || state.people.hasPosts(by: name)
        }
        switch fact {
        case .block(_, let other), .mute(_, let other): return exists(other)
        case .withdrawnQuote(let name, let post, _):
            return state.quoted(by: post).flatMap(state.author(ofPost:)) == name
        case .record(let record):
            return switch record.kind {
            case .heldFollower: record[.user].name.map(exists) ?? false
            case .blockedHost: record[.host].text.map { $0.utf8.count <= limits.hostBytes } ?? false
            case .approvesFollowers: record[.isSet] == .bool(true)
            case .followOptions:
                record.fields.encodedBytes <= limits.optionBytes && record[.user].name.map(exists) == true
            case .mutedThread:
                record[.post].tupleID.map { state.personal.mutedThreads(of: record.by)[$0] != nil } ?? false
            case .approval:
                record.fields.encodedBytes <= limits.optionBytes
                    && record[.post].tupleID.flatMap(state.author(ofPost:)) != nil
            case .collection, .filter, .scheduled, .conversation: false
            default: true
            }
        case .boost, .favourite, .follow, .reply, .details, .edit, .quote, .quotePolicy, .bookmark, .followedTopic,
            .cleared, .dismissed:
            return true
        }
    }
}
