import BlogModel
import BlogSignIn
import BlogStore
import TupleSpace

extension RestoreService {
    /// Repeats the decisions and appeals from after the backup. Otherwise, limits would be lost, and a timed
    /// suspension would come back without its end. The accounts must be suspended again before this.
    func repeatDecisions(of later: LatestState, _ writer: RestoreWriter) async throws {
        let known = Dictionary(try await database.decisions(about: nil).map { ($0.id, $0) }) { first, _ in first }
        let decisions = later.decisions.compactMap { Decision(StoredTuple(id: .zero, tuple: Tuple($0))) }
        for decision in decisions where known[decision.id]?.fields != decision.fields {
            let account = try await database.currentAccount(decision.name)
            guard account != nil || decision.name.isRemote else { continue }
            let isSuspension = decision.kind == .suspension
            if isSuspension, decision.isInForce, account?.standing != .suspended { continue }
            var transaction = BlogTransaction()
            if let old = known[decision.id] {
                // A restore lifts no suspension, so the decision stays in force, and still ends at its time.
                if isSuspension, old.isInForce, later.accounts[old.name.key]?.standing != .suspended { continue }
                transaction.replace(Template(exactly: old.stored), in: BlogSpaces.reports, with: decision.fields)
            } else {
                transaction.add(decision.written)
            }
            try await writer.write("decision", of: decision.name) {
                try await database.commitUnlessChanged(transaction)
            }
        }
    }
}
