import Federation
import TupleSpace

/// A rule with the id of its tuple, which tells when it was made.
package struct StoredRule: Sendable, Identifiable {
    package var id: TupleID
    package var rule: HostRule

    package init(id: TupleID, rule: HostRule) {
        self.id = id
        self.rule = rule
    }
}

extension HostRule {
    private var strictness: Int {
        switch kind {
        case .allow: 0
        case .accept: 1
        case .limit: 2
        case .block: 3
        }
    }

    /// The stricter of two rules, which also refuses the pictures and reports that either refuses.
    package func combined(with other: HostRule) -> HostRule {
        var rule = strictness >= other.strictness ? self : other
        rule.refusesPictures = refusesPictures || other.refusesPictures
        rule.refusesReports = refusesReports || other.refusesReports
        return rule
    }

    /// Whether this rule refuses everything that the other one refuses.
    package func covers(_ other: HostRule) -> Bool {
        kind == .block
            || strictness >= other.strictness && (refusesPictures || !other.refusesPictures)
                && (refusesReports || !other.refusesReports)
    }
}
