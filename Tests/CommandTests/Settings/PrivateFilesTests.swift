import Foundation
import Testing

@testable import starling

/// Tests files that other users of the same machine must not read.
@Suite("Files for their owner only")
struct PrivateFilesTests {
    private func mode(_ path: String) throws -> Int {
        try #require(FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int)
    }

    /// Watches the changes of a directory's files, including their modes.
    private final class Watch {
        private let descriptor = inotify_init1(Int32(IN_NONBLOCK) | Int32(IN_CLOEXEC))

        init(_ path: String) throws {
            try #require(inotify_add_watch(descriptor, path, UInt32(IN_ATTRIB | IN_CREATE | IN_MOVED_TO)) >= 0)
        }

        deinit { close(descriptor) }

        /// The masks of the events since the last call.
        func events() -> [UInt32] {
            var bytes = [UInt8](repeating: 0, count: 65_536)
            let count = read(descriptor, &bytes, bytes.count)
            var masks: [UInt32] = []
            bytes.withUnsafeBytes { bytes in
                var offset = 0
                // A watch, a mask, a cookie, the length of a name, and the name.
                while offset + 16 <= count {
                    masks.append(bytes.loadUnaligned(fromByteOffset: offset + 4, as: UInt32.self))
                    offset += 16 + Int(bytes.loadUnaligned(fromByteOffset: offset + 12, as: UInt32.self))
                }
            }
            return masks
        }
    }

    @Test("A saved login is private from its creation, even if the previous one was readable by all")
    func login() throws {
        let directory = try TemporaryDirectory()
        let directories = UserDirectories(["HOME": directory.path, "XDG_CONFIG_HOME": directory.path])
        let path = try SavedLogin(name: "alice", token: "first", web: nil, servers: nil).save(directories)
        #expect(try mode(path) == 0o600)
        #expect(chmod(path, 0o644) == 0)
        let watch = try Watch(directories.config)
        _ = try SavedLogin(name: "alice", token: "second", web: nil, servers: nil).save(directories)
        #expect(try mode(path) == 0o600)
        #expect(SavedLogin.read(directories)?.token == "second")
        let events = watch.events()
        #expect(events.contains(UInt32(IN_CREATE)) && events.contains(UInt32(IN_MOVED_TO)), "\(events)")
        // No mode was corrected afterwards.
        #expect(!events.contains { $0 & UInt32(IN_ATTRIB) != 0 }, "\(events)")
    }

    @Test("A server's log is private, because it says how to create the first admin")
    func log() async throws {
        let directory = try TemporaryDirectory()
        let log = directory.path + "/a.log"
        let child = try ChildProcess("/bin/echo", ["hello"], environment: [:], log: log)
        #expect(await child.exit() == .code(0))
        #expect(try String(contentsOfFile: log, encoding: .utf8) == "hello\n")
        #expect(try mode(log) == 0o600)
    }

    @Test("A server's log is private if a shell created the file and there is no account yet")
    func served() async throws {
        let cluster = try await TestCluster(servers: 1)
        defer { cluster.end() }
        let log = try cluster.directory.write("", to: "a.log")
        #expect(chmod(log, 0o644) == 0)
        try cluster.start("a")
        try await cluster.waitUntil("a", says: "/setup?secret=")
        #expect(try mode(log) == 0o600)
    }

    @Test("A demo's directory is private, and so are the logs that an earlier version left there")
    func demo() throws {
        let directory = try TemporaryDirectory()
        let demo = DemoDirectory(path: directory.path + "/new/demo")
        #expect(try demo.plan(servers: 1, portBase: 17_440).isNew)
        #expect(try mode(demo.path) == 0o700)
        let log = try directory.write("old", to: "new/demo/a.log")
        #expect(chmod(log, 0o644) == 0)
        #expect(try !demo.plan(servers: nil, portBase: nil).isNew)
        #expect(try mode(log) == 0o600)
    }

    @Test("A new export is private, and a user's own data stays private even if it replaces a world-readable file")
    func exported() throws {
        let directory = try TemporaryDirectory()
        func write(_ name: String, forSameReaders: Bool) throws -> Int {
            let watch = try Watch(directory.path)
            let file = try OutputFile("\(directory.path)/\(name)", forSameReaders: forSameReaders)
            try file.write("private")
            try file.finish()
            // The file was private from its creation: no mode was corrected afterwards.
            if name == "new" { #expect(!watch.events().contains { $0 & UInt32(IN_ATTRIB) != 0 }) }
            return try mode("\(directory.path)/\(name)")
        }
        #expect(try write("new", forSameReaders: true) == 0o600)
        #expect(chmod(try directory.write("old", to: "old"), 0o644) == 0)
        #expect(try write("old", forSameReaders: true) == 0o644)
        #expect(try write("old", forSameReaders: false) == 0o600)
    }

    @Test(
        "A file that receives a secret becomes private if a shell made it world-readable; a group keeps its given rights"
    )
    func printed() throws {
        let directory = try TemporaryDirectory()
        let path = try directory.write("", to: "printed")
        let file = open(path, O_WRONLY | O_CLOEXEC)
        defer { close(file) }
        for (before, after) in [(0o644, 0o600), (0o640, 0o640), (0o600, 0o600), (0o666, 0o600)] as [(mode_t, Int)] {
            #expect(chmod(path, before) == 0)
            FileReaders.takeFromOthers(file)
            #expect(try mode(path) == after)
        }
    }

    @Test("A secret that all users can read is noticed, unless a directory keeps them out")
    func noticed() throws {
        let directory = try TemporaryDirectory()
        let path = try directory.write("secret", to: "inner/token")
        #expect(chmod(directory.path, 0o755) == 0 && chmod(directory.path + "/inner", 0o755) == 0)
        for (mode, isForAll) in [(0o644, true), (0o640, false), (0o600, false)] as [(mode_t, Bool)] {
            #expect(chmod(path, mode) == 0)
            #expect(FileReaders.isForAll(path) == isForAll)
        }
        #expect(chmod(path, 0o644) == 0 && chmod(directory.path + "/inner", 0o700) == 0)
        #expect(!FileReaders.isForAll(path) && !FileReaders.isForAll("/dev/null"))
    }
}
