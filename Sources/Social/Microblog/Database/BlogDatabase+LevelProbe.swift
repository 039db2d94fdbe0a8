import Localization
import TupleSpace

extension BlogDatabase {
    /// Like `requireFeatureLevel9`, for commands, which are not told the cluster's feature level.
    ///
    /// Only that level can delay a tuple for years. The second step always fails, so nothing is written.
    package func confirmFeatureLevel9() async throws {
        let probe = LevelProbe.layout.fields()
        let time = clock.now + Limits.appearanceMilliseconds / 2
        let steps: [Transaction.Step] = [
            .writeHidden(
                space: BlogSpaces.settings, .init(probe.map { .value($0) }), lease: .forever,
                until: .at(milliseconds: time)),
            .read(space: BlogSpaces.settings, .init(exactly: probe + probe)),
        ]
        do throws(Failure) {
            try await submit(BlogTransaction(steps))
        } catch {
            if error.code == .statementFailed { return }
            guard [.unsupported, .malformed].contains(error.code) else { throw error }
            throw BlogError(.notReady, "This works once all servers of this site have been updated.")
        }
    }
}
