/// The result of runs without a certain defence.
package struct MutationFinding: Sendable {
    package let mutation: KnownMutation
    /// The first seed that fails without the defence, but not with it. Nil if there is none.
    package let seed: UInt64?
    /// The number of tried seeds, from the first one of the hunt.
    package let seedsTried: Int
    /// Seeds that fail even with the defence, and with the usual time to recover. There should be none.
    package let defendedFailures: [SimulationFailure]
    /// The script that fails, if no seed did.
    package let script: String?
    /// The failure without the defence, or nil if there was none.
    package let failure: SimulationFailure?

    /// Whether the simulator has found the mutation, either by a random run or by a script.
    package var isCaught: Bool { seed != nil || script != nil }
    /// Whether the simulator or a test of its own finds the mutation.
    package var isProven: Bool { isCaught || mutation.directedTest != nil }
}

extension KnownMutation {
    /// The options for runs that need this defence. If `mutated` is true, the defence is disabled.
    package func huntOptions(
        _ base: SimulationOptions = SimulationOptions(), mutated: Bool = true
    ) -> SimulationOptions {
        var options = base
        hunt.apply(&options)
        if mutated { apply(&options) }
        return options
    }
}

extension Simulator {
    /// Disables a defence and runs seeds, until one fails that does not fail with the defence. If there is none, runs the hunt's script.
    /// - Parameter seeds: the maximum number of seeds.
    package static func hunt(
        _ mutation: KnownMutation, seeds: UInt64,
        options base: SimulationOptions = SimulationOptions(), threads: Int
    ) async -> MutationFinding {
        let options = mutation.huntOptions(base)
        let defended = mutation.huntOptions(base, mutated: false)
        var patient = defended
        patient.healingMilliseconds = max(defended.healingMilliseconds, SimulationOptions().healingMilliseconds)
        let first = mutation.hunt.firstSeed
        let end = first + seeds
        var next = first
        var both: [SimulationFailure] = []
        while next < end {
            let result = await runMany(
                seeds: next..<end, options: options, threads: threads, stopsAtFirst: true)
            guard let failure = result.failures.first else { break }
            guard run(seed: failure.seed, options: defended).failure != nil else {
                return MutationFinding(
                    mutation: mutation, seed: failure.seed, seedsTried: Int(failure.seed - first + 1),
                    defendedFailures: both, script: nil, failure: failure)
            }
            // If it fails only because the hunt's runs have little time to recover, this proves nothing.
            if let other = run(seed: failure.seed, options: patient).failure { both.append(other) }
            next = failure.seed + 1
        }
        let script = Scripts.all.first {
            $0.name == mutation.hunt.script && $0.isCaught(options) && !$0.isCaught(defended)
        }
        return MutationFinding(
            mutation: mutation, seed: nil, seedsTried: Int(seeds), defendedFailures: both, script: script?.name,
            failure: nil)
    }
}
