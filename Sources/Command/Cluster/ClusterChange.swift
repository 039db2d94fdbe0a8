import ClusterStatus
import Raft
import StarlingClient
import TupleSpace

/// Changes the members or the leader. Repeats the request until it is done or refused.
struct ClusterChange {
    let client: StarlingClient
    private static let timeout = Duration.seconds(60)
    /// The time between two attempts. An election or another change takes about as long.
    private static let pause = Duration.milliseconds(300)
    /// How long to wait until all servers show the change. Followers show it some heartbeats later; a server that is cut off never does.
    private static let settlesWithin = Duration.seconds(5)

    /// - Parameter isDone: whether the cluster already is in the wanted state. Called if the outcome of a request is unknown.
    /// - Throws: errors with exit code 4 if the user is no operator, and 5 if there is no outcome in time.
    func perform(
        _ request: ClusterRequest, isDone: (ClusterStatus) throws -> Bool
    ) async throws -> ClusterOutcome? {
        let clock = ContinuousClock()
        let deadline = clock.now + Self.timeout
        var told = ""
        while true {
            let trouble: CLIError
            switch try await attempt(request) {
            case .done(let outcome):
                try await settle(isDone)
                return outcome
            case .uncertain(let sentence):
                trouble = CLIError(.unavailable, sentence)
                // Checks whether the request was done before it is repeated.
                if let status = try? await client.clusterStatus(), try isDone(status) { return nil }
            case .notNow(let sentence): trouble = CLIError(.unavailable, sentence)
            }
            guard clock.now < deadline else { throw trouble }
            if told != trouble.text {
                told = trouble.text
                Terminal.progress("not yet: \(told)\n")
            }
            try await Task.sleep(for: Self.pause)
        }
    }

    /// Waits until all reachable servers have applied the change and renewed their reports, so that the next command
    /// sees it at any server.
    private func settle(_ isDone: (ClusterStatus) throws -> Bool) async throws {
        let deadline = ContinuousClock.now + Self.settlesWithin
        var change: LogIndex?
        while ContinuousClock.now < deadline {
            if let status = try? await client.clusterStatus(), try isDone(status), let last = status.own?.lastIndex {
                // A server shows new members as soon as the change is in its log, even if it does not know yet that the change is committed. So wait
                // for the last entry of its log, not for its commit index.
                let wanted = change ?? last
                change = wanted
                if status.members.allSatisfy({ !$0.isReachable || $0.appliedIndex ?? .zero >= wanted }) {
                    // The other servers may still show their former status. A busy one renews it late.
                    return try await Task.sleep(for: ClusterStatus.renewedEvery * 2)
                }
            }
            // Servers do not tell clients when their status changes.
            try await Task.sleep(for: ClusterStatus.renewedEvery)
        }
    }

    private enum Attempt {
        case done(ClusterOutcome)
        case uncertain(String)
        /// The request was not carried out, and may succeed in a moment.
        case notNow(String)
    }

    private func attempt(_ request: ClusterRequest) async throws -> Attempt {
        let outcome: ClusterOutcome
        do throws(Failure) {
            outcome = try await client.cluster(request)
        } catch {
            switch error.code {
            case .outcomeUnknown: return .uncertain(error.message)
            case .noLeader, .busy: return .notNow(error.message)
            default: throw error
            }
        }
        switch outcome {
        case .changed, .transferred: return .done(outcome)
        case .unknown(let sentence): return .uncertain(sentence)
        case .refused(let code, let sentence):
            if Self.passing.contains(code) { return .notNow(sentence) }
            throw CLIError(.failed, "the cluster refused it, and nothing was changed: \(sentence)")
        }
    }

    private static let passing: Set<String> = [
        "not-ready", "change-under-way", "transferring", "no-leader", "busy", "not-leader",
    ]
}

extension ClusterStatus {
    /// Servers update their status ten times a second, so asking more often shows nothing new.
    static let renewedEvery = Duration.milliseconds(100)
}
