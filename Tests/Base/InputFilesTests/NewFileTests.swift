import Foundation
import Glibc
import Testing

@testable import InputFiles

@Suite("Files with secrets")
final class NewFileTests {
    private let directory: String
    private var path: String { directory + "/secret" }

    init() throws {
        directory = FileManager.default.temporaryDirectory.appendingPathComponent("starling-\(UUID())").path
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    private func mode(_ path: String) throws -> Int {
        try #require(FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int)
    }

    @Test("are synced to disk when they are created, and so is their directory")
    func durable() throws {
        var synced: [String] = []
        try NewFile.make(path, [1, 2], mode: 0o600) { descriptor in
            let place = try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/fd/\(descriptor)")
            synced.append(NSString(string: place ?? "nowhere").lastPathComponent)
            return 0
        }
        #expect(synced == ["secret", NSString(string: directory).lastPathComponent])
        #expect(FileManager.default.contents(atPath: path) == Data([1, 2]))
    }

    @Test("report a failed sync of their directory, unless the file system does not support it")
    func failingDirectory() throws {
        for (number, problem) in [(1, EIO), (2, EINVAL)] {
            var calls = 0
            func sync(_: Int32) -> Int32 {
                calls += 1
                errno = problem
                return calls == 1 ? 0 : -1
            }
            let make = { [path] in try NewFile.make(path + String(number), [1], mode: 0o600, sync: sync) }
            if problem == EINVAL {
                try make()
            } else {
                #expect(throws: InputError.self) { try make() }
            }
            #expect(calls == 2)
        }
    }

    @Test("keep the permissions of the file that they replace, unless the caller forces the mode")
    func readers() throws {
        try NewFile.make(path, [1], mode: 0o600)
        #expect(try mode(path) == 0o600)
        chmod(path, 0o640)
        try NewFile.replace(path, [2], mode: 0o600)
        #expect(try mode(path) == 0o640)
        try NewFile.replace(path, [3], mode: 0o600, forSameReaders: false)
        #expect(try mode(path) == 0o600)
        #expect(FileManager.default.contents(atPath: path) == Data([3]))
        #expect(throws: InputError.self) { try NewFile.make(self.path, [4], mode: 0o600) }
    }
}
