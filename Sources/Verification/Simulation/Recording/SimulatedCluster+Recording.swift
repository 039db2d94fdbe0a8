import Raft
import Replica

extension SimulatedCluster {
    /// The run so far; nil unless the options ask for it.
    package func recording() -> RunRecording? { recorder?.recording(of: self) }

    /// Adds a step that explains what comes next.
    package func tell(_ sentence: String) {
        guard violation == nil else { return }
        recorder?.look(at: self)
        recorder?.say(.story, sentence)
        recorder?.look(at: self)
    }

    /// Ends the run for an invariant that only a script can check.
    package func report(_ invariant: String, _ details: String) { checker.report(invariant, details) }

    /// - Parameter delay: nil if the message is lost.
    func record(_ message: ReplicaEffects.PeerBytes, from server: SimulatedServer, to: Int, delay: UInt64?) {
        guard let recorder, let decoded = try? message.bytes.withUnsafeBytes({ try PeerMessage(decoding: $0) }) else {
            return
        }
        recorder.note(
            decoded, from: server.number, to: to, arrival: servers[to].process == nil ? nil : delay.map { now + $0 })
    }

    /// Replaces the ids of servers by their names.
    func naming(_ text: String) -> String {
        servers.reduce(text) { $0.replacing($1.id.description, with: $1.name) }
    }
}
