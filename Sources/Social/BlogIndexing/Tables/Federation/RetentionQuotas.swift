import BlogModel
import TupleSpace

/// The running totals of the quotas for remote posts that stay for good.
///
/// Posts that were written to a local user share one quota, and posts that a local user chose share another. Strangers have a half of the first
/// for themselves, so that a flood from many domains leaves room for followed accounts.
struct RetentionQuotas: Sendable {
    typealias Claim = RetentionPlan.Claim

    enum Place: BitwiseCopyable, Equatable, Sendable {
        /// The post is within no quota.
        case outside
        case followed
        case strangers
        /// In the name of the chooser with this index.
        case chosen(Int32)
    }

    /// One of the running totals. All others follow from these, so the index file keeps only them.
    struct Sum: Sendable {
        enum Kind: Int, Sendable { case followed, strangers, chosen, held, kept, displaced, overQuota, userOverQuota }

        var kind: Kind
        var holder = ""
        var amount: Int
    }

    /// Memory that several holders share. None of them may hold more than is left for all others.
    private struct Quota: Sendable {
        var used = 0
        var held: [String: Int] = [:]

        func hasRoom(for bytes: Int, of holder: String, within size: Int) -> Bool {
            held[holder, default: 0] + bytes <= size - used - bytes
        }

        func isRoomy(within size: Int) -> Bool { held.values.allSatisfy { $0 <= size - used } }

        mutating func add(_ bytes: Int, for holder: String) {
            used += bytes
            held.add(bytes, to: holder)
        }
    }

    /// The bytes of each of the two quotas.
    var size = 0
    private(set) var totals = RetentionPlan.Totals()
    private var followed = Quota()
    private var strangers = Quota()
    private var chosen = Quota()
    /// The number of posts that did not get their first choice.
    private var displaced = 0

    /// Whether each post would get its first choice, in whichever order they had arrived.
    var isRoomy: Bool {
        displaced == 0 && followed.isRoomy(within: size / 2) && strangers.isRoomy(within: size / 2)
            && chosen.isRoomy(within: size)
    }

    static func firstChoice(of claim: Claim) -> Place {
        if claim.isAddressed { return claim.isFollowed ? .followed : .strangers }
        return claim.choosers.isEmpty ? .outside : .chosen(0)
    }

    /// The place of a post that arrives after all that are counted now.
    /// - Parameter wasKept: whether an earlier sweep kept the post beyond its time. It then stays, even if the quota has shrunk.
    func place(for claim: Claim, bytes: Int, wasKept: Bool) -> Place {
        if claim.isAddressed {
            if claim.isFollowed, followed.hasRoom(for: bytes, of: claim.host, within: size / 2) { return .followed }
            if wasKept || strangers.hasRoom(for: bytes, of: claim.host, within: size / 2) { return .strangers }
        }
        let chooser = claim.choosers.firstIndex { wasKept || chosen.hasRoom(for: bytes, of: $0.text, within: size) }
        return chooser.map { .chosen(Int32($0)) } ?? .outside
    }

    /// What a post adds to the totals, or takes out of them again.
    static func sums(of claim: Claim, bytes: Int, at place: Place, isPresent: Bool) -> [Sum] {
        guard let holder = claim.isAddressed ? claim.host : claim.choosers.first.map({ "@\($0)" }) else { return [] }
        let (step, bytes) = isPresent ? (1, bytes) : (-1, -bytes)
        var sums = place == firstChoice(of: claim) ? [] : [Sum(kind: .displaced, amount: step)]
        switch place {
        case .followed: sums.append(Sum(kind: .followed, holder: claim.host, amount: bytes))
        case .strangers: sums.append(Sum(kind: .strangers, holder: claim.host, amount: bytes))
        case .chosen(let chooser):
            sums.append(Sum(kind: .chosen, holder: claim.choosers[Int(chooser)].text, amount: bytes))
        case .outside:
            sums.append(Sum(kind: .overQuota, holder: holder, amount: step))
            return sums + claim.choosers.map { Sum(kind: .userOverQuota, holder: $0.text, amount: step) }
        }
        return sums + [Sum(kind: .held, holder: holder, amount: bytes), Sum(kind: .kept, amount: step)]
    }

    mutating func add(_ sum: Sum) {
        switch sum.kind {
        case .followed: followed.add(sum.amount, for: sum.holder)
        case .strangers: strangers.add(sum.amount, for: sum.holder)
        case .chosen: chosen.add(sum.amount, for: sum.holder)
        case .held:
            totals.held.add(sum.amount, to: sum.holder)
            totals.bytes += sum.amount
        case .kept: totals.count += sum.amount
        case .displaced: displaced += sum.amount
        case .overQuota: totals.overQuota.add(sum.amount, to: sum.holder)
        case .userOverQuota: totals.usersOverQuota.add(sum.amount, to: AccountName(sum.holder))
        }
    }
}

extension RetentionQuotas.Sum: StorableValue {
    var stored: Value { .list([.int(Int64(kind.rawValue)), .string(holder), .int(Int64(amount))]) }

    init?(stored: Value) {
        guard case .list(let list) = stored, list.count == 3, let kind = list[0].int.flatMap(Kind.init),
            let holder = list[1].text, let amount = list[2].int
        else { return nil }
        self.init(kind: kind, holder: holder, amount: amount)
    }
}

extension Dictionary where Value == Int {
    /// Changes a running total. A total of 0 has no entry.
    mutating func add(_ amount: Int, to key: Key) {
        let total = self[key, default: 0] + amount
        self[key] = total == 0 ? nil : total
    }
}
