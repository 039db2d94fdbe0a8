import RecordCoding
import TupleSpace

/// A public address that a server has, or had before the site moved to another domain name. Kept as `("public-address", map)` in the settings.
struct ServedAddress: Equatable, Sendable {
    var server: String
    /// The address, such as `https://starling.example`.
    var address: String

    init(server: String, address: String) {
        self.server = server
        self.address = address
    }

    init?(_ fields: [Value]) {
        guard let row = Self.layout.row(fields), let entries = row[.map].entries,
            let server = entries["server"]?.text, let address = entries["address"]?.text
        else { return nil }
        self.init(server: server, address: address)
    }

    static let layout = RecordLayout<MapColumn>(
        "public-address", in: BlogSpaces.settings, limits: .servers(.medium, .onePer("server")),
        onAccountDeletion: .unaffected, afterRestore: .fromBackup)
    static let template = layout.template(last: .map)

    var fields: [Value] {
        Self.layout.fields(map: .map(["server": .string(server), "address": .string(address)]))
    }
}

/// The site's former addresses. Links with them lead to today's.
extension SiteService {
    /// All public addresses that the servers have or had. Without accounts there are none, because anybody could write such records.
    package var knownAddresses: [String] {
        guard accounts.isKnownToHaveAccounts else { return [] }
        return Set(index.read { $0.settings.addresses }.values.map(\.address)).sorted()
    }

    /// The addresses that none of these servers has any more. While servers are restarted one by one with a new address, the old one is still in use:
    /// if each server led to its own address, browsers would be sent back and forth.
    package func formerAddresses(of servers: [String]) -> [String] {
        let latest = index.read { $0.latestAddresses }
        let inUse = servers.compactMap { latest[$0]?.address }
        return knownAddresses.filter { !inUse.contains($0) }
    }

    /// Records the public address of a server, so that it stays known after a move.
    /// - Returns: false if that is not possible yet, because there are no accounts or this server does not know all records.
    package func remember(address: String, of name: String) async throws -> Bool {
        guard index.isServing, try await accounts.hasAccounts() else { return false }
        guard index.read({ $0.latestAddresses[name]?.address }) != address else { return true }
        let record = ServedAddress(server: name, address: address)
        let known = Template(exactly: record.fields)
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(known)), .write(record.fields, to: BlogSpaces.settings),
        ]
        try await database.commit(BlogTransaction(steps))
        return true
    }
}

extension BlogIndex.State {
    /// The last record of each server.
    fileprivate var latestAddresses: [String: ServedAddress] {
        let oldestFirst = settings.addresses.sorted { $0.key < $1.key }.map { ($0.value.server, $0.value) }
        return Dictionary(oldestFirst) { $1 }
    }
}
