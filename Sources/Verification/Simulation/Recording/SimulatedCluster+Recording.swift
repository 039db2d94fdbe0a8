import Raft
import Replica

extension SimulatedCluster {
    /// The run so far; nil unless the options ask for it.
    package func recording() -> RunRecording? { recorder?.recording(of: self) }

    /// Adds a step that says what has happened, or with `.story`, what comes next.
    package func tell(_ sentence: String, as kind: RunRecording.Step.Kind = .result) {
        recorder?.look(at: self)
        recorder?.say(kind, sentence)
        recorder?.look(at: self)
    }

    /// Ends the run with a step that says how a client was harmed.
    package func end(withHarm sentence: String) {
        tell(sentence, as: .harm)
        lastStep = step
    }

    /// Lets the viewer open at the next step.
    package func beginStory() {
        recorder?.look(at: self)
        recorder?.beginStory()
    }

    /// - Parameter delay: nil if the message is lost.
    func record(_ message: ReplicaEffects.PeerBytes, from server: SimulatedServer, to: Int, delay: UInt64?) {
        guard let recorder, let decoded = try? message.bytes.withUnsafeBytes({ try PeerMessage(decoding: $0) }) else {
            return
        }
        let loss: MessageSteps.Obstacle? =
            if network.isBlocked(from: server.number, to: to) {
                .cut
            } else if !isUp(to) {
                .down
            } else if delay == nil {
                drops == nil ? .lost : .dropped
            } else {
                nil
            }
        recorder.messages.note(
            decoded, from: server, to: servers[to], loss: loss, now: now, arrival: delay.map { now + $0 })
    }

    /// Call this just before the process handles the message.
    func recordArrival(of bytes: [UInt8], at process: ServerProcess) {
        guard let recorder, case .raft(let message)? = try? bytes.withUnsafeBytes({ try PeerMessage(decoding: $0) })
        else { return }
        recorder.messages.noteArrival(of: message, at: process.replica.consensus, in: self)
    }

    /// Replaces the ids of servers by their names.
    func naming(_ text: String) -> String {
        servers.reduce(text) { $0.replacing($1.id.description, with: $1.name) }
    }
}
