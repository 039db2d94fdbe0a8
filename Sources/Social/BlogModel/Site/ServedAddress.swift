import RecordCoding
import TupleSpace

/// A public address that a server has, or had before the site moved to another domain name. Kept as `("public-address", map)` in the settings.
package struct ServedAddress: Equatable, Sendable {
    package var server: String
    /// The address, such as `https://starling.example`.
    package var address: String

    package init(server: String, address: String) {
        self.server = server
        self.address = address
    }

    package init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let entries = row[.map].entries,
            let server = entries["server"]?.text, let address = entries["address"]?.text
        else { return nil }
        self.init(server: server, address: address)
    }

    static let layout = RecordLayout<MapColumn>(
        "public-address", in: BlogSpaces.settings, limits: .servers(.medium, .onePer("server")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)
    package static let template = layout.template(last: .map)

    package var fields: [Value] {
        Self.layout.fields(map: .map(["server": .string(server), "address": .string(address)]))
    }
}
