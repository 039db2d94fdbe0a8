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
        afterRestore: .replacedFromLatestState)
    package static let template = layout.template(last: .string)

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let choice = row[.choice].text.flatMap(Self.init) else {
            return nil
        }
        self = choice
    }

    /// The steps that replace the former choice.
    package var steps: [Transaction.Step] {
        [
            .takeIfAny(space: BlogSpaces.settings, .init(Self.template)),
            .write(Self.layout.fields(choice: .string(rawValue)), to: BlogSpaces.settings),
        ]
    }
}

extension PreviewChoice {
    /// - Parameter addresses: the site's public addresses.
    package static func makesPreviews(_ choice: PreviewChoice?, at addresses: some Sequence<String>) -> Bool {
        choice == .on || choice == .usual && addresses.contains { $0.hasPrefix("https://") }
    }
}
