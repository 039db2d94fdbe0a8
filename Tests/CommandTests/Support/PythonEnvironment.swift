import Foundation
import Repository
import Testing

/// Programs from PyPI that `script/bootstrap test` installs, a version each in an environment of its own.
enum PythonEnvironment {
    /// With this folder in `PYTHONPATH`, a script can import the package `servers`.
    static let supportFolder = Repository.url("Tests/Support").path

    /// The path as it stands, not that of the program to which it is a link: Python finds its packages by it.
    static func program(_ name: String = "python", of environment: String) throws -> String {
        let path = Repository.url(".build/python/\(environment)/bin").path + "/\(name)"
        try #require(
            FileManager.default.isExecutableFile(atPath: path), "\(path) is missing: run script/bootstrap verify")
        return path
    }
}
