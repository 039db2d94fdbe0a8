import BlogModel
import Federation
import TupleSpace

extension LocalAction {
    /// The step with which a server federates the change or deletion of an account that the transaction itself finds; nil for other actions.
    ///
    /// It needs no index, because operators' commands suspend and delete accounts, too.
    var serverEntryAboutAccount: Transaction.Step? {
        func step(_ action: OutboxEntry.Action, _ name: AccountName, _ account: Step) -> Transaction.Step {
            OutboxEntry(action, by: name.text, isByServer: true, object: .zero).step(object: account.id)
        }
        switch self {
        case .changeProfile(let name, let account?): return step(.profile, name, account)
        case .deleteAccount(let name, let account): return step(.deleteAccount, name, account)
        default: return nil
        }
    }
}
