import BlogModel
@testable import BlogStore
import Synchronization
import TestIDs
import Testing
import TupleSpace

/// A store that reports a fault when a transaction changes public data and names no `LocalAction`. Other instances
/// would not learn of such a change. `TestMicroblog` uses it, so all tests check this. It also reports tuples whose layout is missing from `Records.all`.
struct ActionCheckingStore: SharedTupleStore, TupleStoreWrapper {
    private static let publicSpaces: Set = [
        BlogSpaces.posts, BlogSpaces.limited, BlogSpaces.relations, BlogSpaces.accounts,
    ]

    private let whole: InMemoryTupleStore
    private let actions: CommittedActions
    let base: any TupleStore
    var clock: ClusterClock { whole.clock }

    init(_ store: InMemoryTupleStore, _ actions: CommittedActions) { self.init(store, actions, store) }

    private init(_ whole: InMemoryTupleStore, _ actions: CommittedActions, _ base: any TupleStore) {
        (self.whole, self.actions, self.base) = (whole, actions, base)
    }

    func acting(as credential: Credential) -> any TupleStore { Self(whole, actions, whole.acting(as: credential)) }

    func find(
        _ ids: [TupleID], matching template: Template, in space: String, as credential: Credential
    ) async throws(Failure) -> [StoredTuple?] {
        try await whole.find(ids, matching: template, in: space, as: credential)
    }

    func perform(
        _ operation: TupleSpace.Operation, key: IdempotencyKey?
    ) async throws(Failure) -> (reply: Reply, position: Position) {
        if case .statement(let transaction) = operation, LocalAction.current == nil {
            let changed = transaction.alternatives.flatMap(\.changedSpaces).filter(Self.publicSpaces.contains)
            if !changed.isEmpty { Issue.record("A transaction changes \(changed) and names no action.") }
        }
        for tuple in Records.undeclaredTuples(in: operation) { Issue.record("No layout declares \(tuple).") }
        let done = try await base.perform(operation, key: key)
        if case .statement(_, let results) = done.reply, let action = LocalAction.current {
            actions.add(action, results)
        }
        return done
    }
}

/// The actions of successful transactions, without those that are not federated.
final class CommittedActions: Sendable {
    /// An action, with the tuples that its step references stand for.
    enum Action: Equatable {
        case post(TupleID), edit(TupleID), delete(TupleID, by: AccountName), restore(TupleID, by: AccountName)
        case add(Fact), remove(Fact), changeProfile(of: AccountName), other
    }

    private let actions = Mutex<[Action]>([])

    /// Also checks that each reference in the action leads to the right step.
    /// - Parameter results: those of the guard and the steps.
    fileprivate func add(_ action: LocalAction, _ results: [Reply]) {
        func result(of step: LocalAction.Step) -> Reply? {
            if case .id(let number) = step.id, results.indices.contains(number) { results[number] } else { nil }
        }
        func written(by step: LocalAction.Step) -> TupleID? {
            if case .written(let id, _)? = result(of: step) { id } else { nil }
        }
        func found(by step: LocalAction.Step) -> StoredTuple? {
            if case .found(let stored, _)? = result(of: step) { stored } else { nil }
        }
        var resolved = Action.other
        switch action {
        case .nothing: return
        case .post(_, let step, _): resolved = written(by: step).map(Action.post) ?? .other
        case .edit(let id, _): resolved = .edit(id)
        case .correct(let id, _, let step): resolved = .edit(step.flatMap(found)?.id ?? id)
        case .delete(let id, let author, _): resolved = .delete(id, by: author)
        case .restore(let id, let author): resolved = .restore(id, by: author)
        case .add(let fact, let step):
            #expect(written(by: step) != nil)
            resolved = .add(fact)
        case .remove(let fact, let step):
            #expect(found(by: step)?.tuple.fields == fact.fields)
            resolved = .remove(fact)
        case .changeProfile(let name, let step):
            if let step { #expect(found(by: step).flatMap(Account.init)?.name.key == name.key) }
            resolved = .changeProfile(of: name)
        case .deleteAccount(let name, let step): #expect(found(by: step).flatMap(Account.init)?.name.key == name.key)
        case .acceptFollower(let name, let step): #expect(found(by: step)?.tuple.fields[1].name == name)
        case .vote, .pin: break
        case .move(let step): #expect(written(by: step) != nil)
        }
        actions.withLock { [resolved] in $0.append(resolved) }
    }

    /// Returns the actions since the last call.
    func take() -> [Action] {
        actions.withLock { actions in
            defer { actions = [] }
            return actions
        }
    }
}

extension Transaction.Alternative {
    /// The spaces in which it writes, replaces or takes tuples.
    fileprivate var changedSpaces: [String] {
        // The space of what each step found, for `replace`. The guard is step 0.
        var found: [String?] = []
        var changed: [String] = []
        switch guarded {
        case .always: found.append(nil)
        case .read(let space, _): found.append(space)
        case .take(let space, _), .hold(let space, _):
            found.append(space)
            changed.append(space)
        }
        for step in steps {
            switch step {
            case .read(let space, _), .absent(let space, _): found.append(space)
            case .write(let space, _, _), .writeHidden(let space, _, _, _), .take(let space, _),
                .takeIfAny(let space, _):
                found.append(space)
                changed.append(space)
            case .replace(let number, _):
                found.append(found[number])
                changed += [found[number]].compactMap { $0 }
            }
        }
        return changed
    }
}
