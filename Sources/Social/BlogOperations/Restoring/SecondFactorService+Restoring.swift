import BlogModel
import BlogSignIn
import BlogStore
import TupleSpace

/// The part of a restore that replaces the second factors.
extension SecondFactorService {
    /// The factors of all accounts, by account key.
    func all(_ consistency: Consistency) async throws -> [String: SecondFactors] {
        let stored = try await server.readAllPages(
            SecondFactors.template(), from: BlogSpaces.credentials, consistency: consistency)
        return Dictionary(stored.compactMap { SecondFactors($0.tuple.fields) }.map { ($0.key, $0) }) { first, _ in first
        }
    }

    /// Stops sign-ins until `finishRestore`, unless the site has no second factors.
    func beginRestore(_ restored: RestoredData, later: LatestState?) async throws {
        guard try await restoreProgress(.linearizable) == .notBegun else { return }
        try await mark(restored, isDone: try await all(.linearizable).isEmpty && later?.factors.isEmpty != false)
    }

    /// - Parameter later: the factors from after the backup; empty if they are unknown.
    func finishRestore(_ restored: RestoredData, later: [String: SecondFactors], _ writer: RestoreWriter) async throws {
        guard try await restoreProgress(.linearizable) == .running else { return }
        let saved = try await all(.linearizable)
        for (key, old) in saved.merging(later, uniquingKeysWith: { saved, _ in saved }) {
            guard let account = try await database.currentAccount(AccountName(key)) else { continue }
            var (next, steps) = (old, [Transaction.Step]())
            if let newer = later[key], newer.version >= old.version {
                next = newer
            } else if !old.passkeys.isEmpty || !old.recoveryCodes.isEmpty {
                next.passkeys = []
                next.recoveryCodes = []
                next.wereDropped = true
                steps = [.auditEntry("drop second factors", "operator", account.name)]
            }
            next.usedStep = max(next.usedStep, AuthenticatorKey.step(at: min(restored.time, clock.now)))
            // The version stays, so that another attempt makes the same decision.
            try await writer.write("second factors", of: account.name) {
                try await database.submit(BlogTransaction(steps + next.replacement))
            }
        }
        try await mark(restored, isDone: true)
    }

    private func mark(_ restored: RestoredData, isDone: Bool) async throws {
        try await database.submit(
            BlogTransaction([
                .takeIfAny(space: BlogSpaces.credentials, .init(Self.restoreMarker)),
                .write(
                    FactorRestoreMark.fields(time: .time(restored.time), isDone: .bool(isDone)),
                    to: BlogSpaces.credentials),
            ]))
    }
}
