import BlogModel
import TupleSpace

/// The instances whose people a user does not want to see.
package struct BlockedHosts: Sendable {
    /// By host in lower case, the ids of the records.
    private var records: [String: SortedIDs] = [:]

    var isEmpty: Bool { records.isEmpty }

    /// The latest first.
    package var hosts: [String] { records.sorted { $0.value.newest ?? .zero > $1.value.newest ?? .zero }.map(\.key) }

    /// Whether the person has their account at one of these instances.
    package func contain(_ name: AccountName, _ federation: FederationIndex) -> Bool {
        // Nearly nobody blocks instances, and each post on a timeline is checked.
        guard !records.isEmpty, let host = name.host else { return false }
        return records[host.lowercased()] != nil
            || federation.actors.handle(of: name).host.map { records[$0.lowercased()] != nil } == true
    }

    mutating func change(_ host: String, _ id: TupleID, isPresent: Bool) {
        let host = host.lowercased()
        guard !isPresent || records.count < BlogLimits.blockedHosts || records[host] != nil else { return }
        var ids = records.removeValue(forKey: host) ?? SortedIDs()
        if isPresent { ids.insert(id) } else { ids.remove(id) }
        if !ids.isEmpty { records[host] = ids }
    }
}
