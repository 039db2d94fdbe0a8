/// Shrinks a failing run until people can understand it.
extension Simulator {
    /// Looks for a smaller run of the same seed that violates the same invariant: with fewer faults, servers, clients and operations, and in less
    /// time. Then runs it with a readable trace.
    /// - Parameter runs: the maximum number of runs.
    /// - Returns: nil if the seed does not fail.
    package static func shrink(
        seed: UInt64, options: SimulationOptions, traceLines: Int = 80, runs: Int = 400
    ) -> SimulationFailure? {
        let first = run(seed: seed, options: options)
        guard let failure = first.failure else { return nil }
        var search = Shrinking(seed: seed, options: options, best: first, signature: failure.signature, runsLeft: runs)
        search.shorten()
        search.forbidFaults()
        search.takeAway()
        search.dropFaults()
        search.forbidFaults()
        search.takeAway()
        search.shorten()
        var final = search.options
        final.traceLines = traceLines
        return run(seed: seed, options: final).failure ?? search.best.failure
    }
}

extension SimulationFailure {
    /// Identifies similar failures. If the cluster does not recover, the server may be a different one, but the reason must be the same.
    fileprivate var signature: String {
        guard invariant == SimulationFailure.unrecovered else { return invariant }
        return details.split(separator: " ").suffix(3).filter { !$0.contains(where: \.isNumber) }.joined(separator: " ")
    }
}

private struct Shrinking {
    let seed: UInt64
    /// The options and the result of the smallest failing run so far.
    var options: SimulationOptions
    var best: RunResult
    let signature: String
    var runsLeft: Int

    /// Keeps a change of the options if the run still fails in the same way.
    @discardableResult
    mutating func keeps(_ change: (inout SimulationOptions) -> Void) -> Bool {
        guard runsLeft > 0 else { return false }
        runsLeft -= 1
        var candidate = options
        change(&candidate)
        let result = Simulator.run(seed: seed, options: candidate)
        guard result.failure?.signature == signature else { return false }
        options = candidate
        best = result
        return true
    }

    mutating func forbidFaults() {
        for (fault, _) in Faults.names where options.allowedFaults.contains(fault) {
            keeps { $0.allowedFaults.remove(fault) }
        }
    }

    /// Ends the run right after the failure, and tries to end the faults earlier.
    mutating func shorten() {
        if best.virtualMilliseconds < options.faultMilliseconds {
            let end = best.virtualMilliseconds + 1
            keeps { $0.faultMilliseconds = end }
        } else {
            for healing in [12_000, 25_000, 40_000] as [UInt64] where healing < options.healingMilliseconds {
                if keeps({ $0.healingMilliseconds = healing }) { break }
            }
        }
        while options.faultMilliseconds >= 100 {
            let half = options.faultMilliseconds / 2
            guard keeps({ $0.faultMilliseconds = half }) else { break }
        }
    }

    mutating func takeAway() {
        for count in 0..<min(best.clients, 4) { if keeps({ $0.clients = count }) { break } }
        for count in [1, 3, 10] where count < options.operations ?? .max {
            if keeps({ $0.operations = count }) { break }
        }
        for count in 1..<max(best.servers, 2) where count < best.servers { if keeps({ $0.servers = count }) { break } }
        guard options.allowedFaults.contains(.members) else { return }
        for count in 0..<(options.spares ?? 3) { if keeps({ $0.spares = count }) { break } }
    }

    /// Zeller's ddmin algorithm: removes smaller and smaller parts of the remaining faults, as long as the run still fails.
    mutating func dropFaults() {
        var left = (options.onlyFaults ?? Set(0..<best.faultCount)).sorted()
        var parts = 2
        while !left.isEmpty, runsLeft > 0 {
            let size = (left.count + parts - 1) / parts
            var isSmaller = false
            for start in stride(from: 0, to: left.count, by: size) {
                let rest = Array(left[..<start] + left[min(start + size, left.count)...])
                guard keeps({ $0.onlyFaults = Set(rest) }) else { continue }
                left = rest
                isSmaller = true
                break
            }
            if isSmaller {
                parts = max(2, parts - 1)
            } else if size == 1 {
                break
            } else {
                parts = min(left.count, parts * 2)
            }
        }
        if options.onlyFaults == nil { keeps { $0.onlyFaults = Set(left) } }
    }
}
