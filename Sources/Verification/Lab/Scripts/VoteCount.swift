import Raft
import Simulation

/// Watches the servers' votes, to tell of a term in which they are split.
struct VoteCount {
    /// The first vote of each server in each term. A server that has crashed since then still counts.
    private var votes: [Term: [Int: Int]] = [:]
    private var lastSplit = Term.zero

    /// Call it after every event.
    /// - Returns: a sentence, once all running voters have voted in a term, and none of several candidates has a majority.
    mutating func newSplit(in cluster: SimulatedCluster) -> String? {
        let voters = cluster.committedConfiguration.voters
        let running = (0..<cluster.serverCount).filter { cluster.isUp($0) && voters.contains(cluster.id($0)) }
        for server in running {
            guard let vote = cluster.vote(of: server), let term = cluster.status(server)?.term else { continue }
            if votes[term]?[server] == nil { votes[term, default: [:]][server] = vote }
        }
        guard let (term, cast) = votes.max(by: { $0.key < $1.key }), term > lastSplit,
            running.allSatisfy({ cast[$0] != nil })
        else { return nil }
        let camps = Dictionary(grouping: cast.keys) { cast[$0] ?? $0 }.sorted { $0.key < $1.key }
        guard camps.count > 1, camps.allSatisfy({ 2 * $0.value.count <= voters.count }) else { return nil }
        lastSplit = term
        let counts = camps.map { "\($0.value.count) for \(RunScript.name($0.key))" }.joined(separator: ", ")
        return "The votes of term \(term) are split: \(counts). No candidate has a majority."
    }
}
