import Foundation
import Repository
import Testing

@testable import Simulation

/// A simulator that finds nothing proves nothing: with each defence switched off it must find what that lets through.
/// `starling simulate --mutations` prints the whole table. `script/verify` hunts at random with the release build, which takes a tenth of the
/// time: `starling simulate --mutations --seeds 40 --check`.
@Suite("Mutations")
struct MutationTests {
    static let scripted = KnownMutation.all.filter { if case .script = $0.proof { true } else { false } }

    @Test("A defence switched off is found by its script, which holds with the defence", arguments: scripted)
    func script(_ mutation: KnownMutation) throws {
        guard case .script(let name) = mutation.proof else { return }
        let script = try #require(Scripts.all.first { $0.name == name })
        #expect(script.isCaught(mutation.huntOptions()))
        for seed in 1...script.seeds {
            let failure = script.failure(seed, mutation.huntOptions(mutated: false))
            #expect(failure == nil, "with the defence, seed \(seed): \(failure ?? "")")
        }
    }

    @Test("Every defence that can be switched off is in the catalogue, once, and has a proof")
    func complete() throws {
        let names = KnownMutation.all.map(\.name)
        #expect(Set(names).count == names.count)
        let sources = [
            ("Raft/Mutations.swift", KnownMutation.Layer.consensus), ("Replica/ReplicaSettings.swift", .replica),
            ("WriteAheadLog/StorageMutations.swift", .storage),
            ("TupleSpace/StateMachine/TupleMutations.swift", .tuples),
        ]
        for (file, layer) in sources {
            let text = try String(contentsOf: Repository.url("Sources/Engine/" + file), encoding: .utf8)
            let declared = text.matches(of: /public static let (\w+) = \w*Mutations\(/).map { String($0.1) }
            #expect(declared.count >= 5)
            // This one switches off no defence.
            let defences = Set(declared).subtracting(["pricesAreEstimated"])
            #expect(defences == Set(KnownMutation.all.filter { $0.layer == layer }.map(\.name)))
        }
        for mutation in KnownMutation.all where mutation.proof == .directedTest {
            #expect(mutation.directedTest != nil, "nothing shows that \(mutation.name) matters")
        }
        #expect(Set(KnownMutation.directedTests.values.joined()).isSubset(of: names))
    }

    @Test("The files with directed tests switch the defences off")
    func directed() throws {
        for (file, names) in KnownMutation.directedTests {
            let text = try String(contentsOf: Repository.url("Tests/" + file), encoding: .utf8)
            for name in names { #expect(text.contains("." + name), "\(file) does not switch off \(name)") }
        }
    }

    @Test("A failing seed shrinks to the faults that it needs, and is reported in readable lines")
    func shrinks() throws {
        let mutation = try #require(KnownMutation.named("voteTwice")?.first)
        let options = mutation.huntOptions()
        let seeds = 1...80 as ClosedRange<UInt64>
        let failures = seeds.lazy.compactMap { Simulator.run(seed: $0, options: options).failure }
        let found = try #require(failures.first)
        let seed = found.seed
        let shrunk = try #require(Simulator.shrink(seed: seed, options: options, traceLines: 40, runs: 200))
        #expect(shrunk.invariant == found.invariant)
        let kept = try #require(shrunk.options.onlyFaults)
        #expect(kept.count < Simulator.run(seed: seed, options: options).faultCount / 2, "\(shrunk)")
        for fault in kept {
            var fewer = shrunk.options
            fewer.onlyFaults = kept.subtracting([fault])
            #expect(Simulator.run(seed: seed, options: fewer).failure == nil, "fault \(fault) is needless")
        }
        #expect(shrunk.options.faultMilliseconds <= options.faultMilliseconds)
        #expect(!shrunk.trace.isEmpty && shrunk.trace.count <= 40)
        #expect(shrunk.schedule.count <= 12)
        let isReadable = (shrunk.trace + shrunk.schedule).allSatisfy { $0.count <= 300 && $0.contains(" ms ") }
        #expect(isReadable, "\(shrunk)")
        #expect(shrunk.description.contains("starling simulate --seed \(seed)"))
        #expect(shrunk.description.contains("--without voteTwice"))
    }

    @Test("A failure that needs no fault shrinks to none")
    func shrinksToNothing() throws {
        let mutation = try #require(KnownMutation.named("commitWithoutMajority")?.first)
        let shrunk = try #require(Simulator.shrink(seed: 1, options: mutation.huntOptions()))
        #expect(shrunk.options.allowedFaults.isEmpty)
        #expect(shrunk.options.onlyFaults?.isEmpty ?? false)
    }
}

extension KnownMutation: CustomTestStringConvertible {
    public var testDescription: String { name }
}
