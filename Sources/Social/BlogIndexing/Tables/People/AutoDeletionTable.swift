import BlogModel
import TupleSpace

/// Each user's rule for deleting their old posts. The rule that was written last counts, and none after its removal.
package final class AutoDeletionTable: IndexTable {
    @exclusivity(unchecked) private var rules: [AccountName: ConfirmedRule] = [:]

    package subscript(name: AccountName) -> ConfirmedRule? { rules[name] }
    package var all: Dictionary<AccountName, ConfirmedRule>.Values { rules.values }

    func change(_ record: PersonalRecord, _ id: TupleID, isPresent: Bool) {
        guard let rule = ConfirmedRule(record, id: id), isPresent || rules[record.by]?.id == rule.id else { return }
        rules[record.by] = isPresent ? rule : nil
    }
}
