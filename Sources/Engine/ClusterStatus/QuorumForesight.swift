/// The effect of a change of voters on how many of them may fail. It is shown before the change is made.
package struct QuorumForesight: Sendable {
    package let before: [MemberStatus]
    /// The names of the voters after the change, in order.
    package let voters: [String]

    package init(_ status: ClusterStatus, adding: [String] = [], removing: [String] = []) {
        before = status.voters
        voters = (before.map(\.name).filter { !removing.contains($0) } + adding).sorted()
    }

    package static func tolerance(_ voters: Int) -> Int { max(0, (voters - 1) / 2) }

    package static func sentence(_ voters: [String]) -> String {
        let tolerance = tolerance(voters.count)
        let may = tolerance == 0 ? "none of them may fail" : "\(tolerance) of them may fail at once"
        return "\(voters.count) voter\(voters.count == 1 ? "" : "s") (\(list(voters))): \(may)"
    }

    package var lines: [String] {
        let silent = before.filter { !$0.isReachable }.map(\.name)
        let note = silent.isEmpty ? "" : "; not heard at the moment: \(Self.list(silent))"
        return ["now:   \(Self.sentence(before.map(\.name)))\(note)", "after: \(Self.sentence(voters))"]
    }

    /// The reason to refuse removing many voters at once, unless the operator insists. They should go one after another, each step checked.
    /// - Returns: nil if there is no objection.
    package func objection(removing: [String]) -> String? {
        let leaving = before.map(\.name).filter { removing.contains($0) }
        guard !leaving.isEmpty else { return nil }
        if voters.isEmpty { return "the cluster would be left without a voter, which nothing can undo" }
        if leaving.count * 2 > before.count {
            return
                "\(Self.list(leaving)) are a majority of the \(before.count) voters. Remove them one after another, so that"
                + " you can check each step, or use --force"
        }
        let heard = before.filter { $0.isReachable && voters.contains($0.name) }.count
        if heard < voters.count / 2 + 1 {
            return
                "of the \(voters.count) voters that there would be, only \(heard) are heard, and \(voters.count / 2 + 1) are needed. Bring the"
                + " others back, or remove them first"
        }
        return nil
    }

    /// Joins names as `a, b and c`.
    package static func list(_ names: [String]) -> String {
        guard let last = names.last, names.count > 1 else { return names.first ?? "nobody" }
        return names.dropLast().joined(separator: ", ") + " and " + last
    }
}
