import Foundation
import Repository
import Testing

/// `script/test` does not build the fuzzers, so their manifest could fall behind unnoticed.
@Suite("The fuzzers' manifest")
struct FuzzManifestTests {
    /// The fuzzers compile only some files of these modules.
    private static let partial: Set<String> = ["LegacyClients", "LinkPreviews", "OutgoingHTTP"]

    /// The dependencies of each module that a manifest declares with `module`.
    private func modules(in manifest: String) throws -> [String: Set<String>] {
        let declarations = try Repository.text(manifest).matches(of: #/module\(\s*"(\w+)",\s*\[([^\]]*)\]/#)
        return Dictionary(
            uniqueKeysWithValues: declarations.map {
                (String($0.1), Set($0.2.matches(of: #/\w+/#).map { String($0.0) }))
            })
    }

    @Test("gives each module the dependencies that the project gives it")
    func dependencies() throws {
        let (project, fuzzers) = (try modules(in: "Package.swift"), try modules(in: "Fuzz/Package.swift"))
        #expect(fuzzers.count > 20)
        for (name, dependencies) in fuzzers where !Self.partial.contains(name) {
            #expect(dependencies == project[name], "\(name)")
        }
    }
}
