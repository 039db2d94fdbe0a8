import RecordCoding
import TupleSpace

/// Whether the servers make previews of links. Kept as `("link previews", choice)` in the settings. Sites of earlier releases have no such tuple, and
/// make no previews until an admin wants them: their servers have never sent requests to other sites.
package enum PreviewChoice: String, Sendable {
    case on, off
    /// The choice of a new site: on if it has a public address with https. Trials and tests have none.
    case usual

    static let layout = RecordLayout<ChoiceColumn>(
        "link previews", in: BlogSpaces.settings, limits: .servers(.tiny, .one), onAccountDeletion: .unaffected,
        afterRestore: .fromBackup)
    static let template = layout.template(last: .string)

    init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let choice = row[.choice].text.flatMap(Self.init) else {
            return nil
        }
        self = choice
    }

    /// The steps that replace the former choice.
    var steps: [Transaction.Step] {
        [
            .takeIfAny(space: BlogSpaces.settings, .init(Self.template)),
            .write(Self.layout.fields(choice: .string(rawValue)), to: BlogSpaces.settings),
        ]
    }
}

extension BlogIndex.State {
    var makesPreviews: Bool {
        PreviewChoice.makesPreviews(previews.choice.value, at: settings.addresses.values.lazy.map(\.address))
    }
}

extension PreviewChoice {
    /// - Parameter addresses: the site's public addresses.
    static func makesPreviews(_ choice: PreviewChoice?, at addresses: some Sequence<String>) -> Bool {
        choice == .on || choice == .usual && addresses.contains { $0.hasPrefix("https://") }
    }
}

extension PreviewService {
    /// Whether the servers make previews.
    package var isOn: Bool { index.read { $0.makesPreviews } }

    /// The same, for programs without an index.
    package func readIsOn() async throws -> Bool {
        let choice = try await server.read(
            PreviewChoice.template, from: BlogSpaces.settings, timeout: .none, consistency: .linearizable)
        let addresses = try await server.readAllPages(ServedAddress.template, from: BlogSpaces.settings)
        return PreviewChoice.makesPreviews(
            choice.tuple.flatMap { PreviewChoice($0.tuple.fields) },
            at: addresses.compactMap { ServedAddress($0.tuple.fields)?.address })
    }

    /// Whether an admin has decided about previews, or has no choice.
    package var isDecided: Bool {
        index.read { [.on, .off].contains($0.previews.choice.value) }
    }

    package func turn(on isOn: Bool, by user: SignedInUser) async throws {
        try await database.commit(BlogTransaction(for: user, atLeast: .admin, steps(toTurnOn: isOn, user.name)))
    }

    package func turn(on isOn: Bool, byOperator name: AccountName) async throws {
        try await database.submit(BlogTransaction(steps(toTurnOn: isOn, name)))
    }

    private func steps(toTurnOn isOn: Bool, _ name: AccountName) -> [Transaction.Step] {
        let choice = isOn ? PreviewChoice.on : .off
        return choice.steps + [.auditEntry("describe the site", name, "link previews: \(choice.rawValue)")]
    }
}
