import Foundation
import Repository
import Testing

/// A wall clock that is wrong for some programs. It can be set while they run: see `Tests/Support/WrongClock`.
struct WrongClock {
    /// The environment variables that give a program this clock.
    let environment: [String: String]
    private let path: String

    /// - Parameter seconds: how far the clock is ahead of the machine's.
    init(ahead seconds: Int, in directory: TemporaryDirectory) async throws {
        path = "\(directory.path)/clock-\(UUID().uuidString)"
        let (source, library) = (Repository.url("Tests/Support/WrongClock/wrong_clock.c").path, "\(path).so")
        let compiled = try await Program.run(
            at: "/usr/bin/env", ["clang", "-shared", "-fPIC", "-o", library, source], in: directory)
        try #require(compiled.code == 0, "\(compiled.errors)")
        environment = ["LD_PRELOAD": library, "CLOCK_AHEAD": path]
        _ = FileManager.default.createFile(atPath: path, contents: nil)
        try set(ahead: seconds)
    }

    func set(ahead seconds: Int) throws {
        // This does not make the file shorter, because programs have mapped it.
        let file = try open(FileHandle(forWritingAtPath: path))
        try file.write(contentsOf: Data("\(seconds)\n".utf8))
        try file.close()
    }
}

extension TestCluster {
    func start(_ name: String, _ more: [String] = [], by clock: WrongClock) throws {
        try launch(name, serveArguments(name) + more, environment: clock.environment)
    }
}
