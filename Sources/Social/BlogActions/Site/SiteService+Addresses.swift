import BlogIndexing
import BlogModel
import BlogStore
import Timeouts
import TupleSpace

/// The site's former addresses. Links with them lead to today's.
extension SiteService {
    /// All public addresses that the servers have or had. Without accounts there are none, because anybody could write such records.
    package var knownAddresses: [String] {
        guard accounts.isKnownToHaveAccounts else { return [] }
        return Set(index.read { $0.settings.servedAddresses }.map(\.address)).sorted()
    }

    /// The addresses that none of these servers has any more. While servers are restarted one by one with a new address, the old one is still in use:
    /// if each server led to its own address, browsers would be sent back and forth.
    package func formerAddresses(of servers: [String]) -> [String] {
        let latest = index.read { $0.settings.latestAddresses }
        let inUse = servers.compactMap { latest[$0]?.address }
        return knownAddresses.filter { !inUse.contains($0) }
    }

    /// Records the public address of a server, so that it stays known after a move.
    /// - Returns: false if that is not possible yet, because there are no accounts or this server does not know all records.
    package func remember(address: String, of name: String) async throws -> Bool {
        guard index.isServing, try await accounts.hasAccounts() else { return false }
        guard index.read({ $0.settings.latestAddresses[name]?.address }) != address else { return true }
        let record = ServedAddress(server: name, address: address)
        let known = Template(exactly: record.fields)
        let steps: [Transaction.Step] = [
            .takeIfAny(space: BlogSpaces.settings, .init(known)), .write(record.fields, to: BlogSpaces.settings),
        ]
        try await database.commit(BlogTransaction(steps))
        return true
    }

    /// Waits until a server has recorded its address, which it does soon after its start or the first account. The program need not have an index.
    /// - Returns: false if the time has run out.
    package func awaitRecord(of served: ServedAddress, within time: Duration) async throws -> Bool {
        guard try await !accounts.confirmNoAccounts() else { return true }
        let deadline = ContinuousClock.now + time
        repeat {
            let records = try await server.readAllPages(ServedAddress.template, from: BlogSpaces.settings)
            let latest = records.compactMap { ServedAddress($0.tuple.fields) }.last { $0.server == served.server }
            if latest == served { return true }
            // A waiting read would not do: after a move back to a former address, it would find the old record.
        } while await Task.pause(for: .milliseconds(50)) && ContinuousClock.now < deadline
        return false
    }
}
