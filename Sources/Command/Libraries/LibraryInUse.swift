import Foundation
import TupleJSON

/// A library as this process has found it.
struct LibraryInUse {
    let library: Library
    /// Nil if the library is missing, or does not tell.
    let version: String?
    /// The paths of its shared objects, without symbolic links.
    let files: [String]
    /// Whether the library is part of Starling's own files, so that no update of the system changes it.
    let isBundled: Bool

    /// Loads all libraries, which takes up to some tenths of a second.
    static func all() throws -> [LibraryInUse] {
        let versions = Library.all.map { $0.version() }
        // The file claims to be empty, so `String(contentsOfFile:)` would read only its first 4 KiB.
        let maps = try FileHandle(forReadingFrom: URL(filePath: "/proc/self/maps")).readToEnd() ?? Data()
        // Only the last column of a line has a slash.
        let mapped = String(decoding: maps, as: UTF8.self).split(separator: "\n").filter { $0.contains("/") }
        let loaded = Set(mapped.map { String($0.drop { $0 != "/" }) }).sorted().map { URL(filePath: $0) }
        let ownFolder = URL(filePath: "/proc/self/exe").resolvingSymlinksInPath().deletingLastPathComponent().path
        return zip(Library.all, versions).map { library, version in
            let files = loaded.filter { library.prefixes.contains(where: $0.lastPathComponent.hasPrefix) }
            return LibraryInUse(
                library: library, version: version, files: files.map(\.path),
                isBundled: library.link == .compiledIn
                    || files.contains { $0.deletingLastPathComponent().path == ownFolder })
        }
    }

    private var isMissing: Bool { library.link == .whenNeeded && files.isEmpty }

    static func table(of all: [LibraryInUse]) -> Table {
        var table = Table(("LIBRARY", .left), ("VERSION", .left), ("LINKED", .left), ("FROM", .left), ("FILE", .left))
        for one in all {
            let file = one.files.first.map { $0 + (one.files.count > 1 ? " and \(one.files.count - 1) more" : "") }
            table.add(
                one.library.name, one.version ?? "-", one.library.link.rawValue,
                one.isMissing ? "(missing)" : one.isBundled ? "Starling" : "the system", file ?? "")
        }
        return table
    }

    var json: JSON {
        [
            "name": .string(library.name), "version": version.map { .string($0) } ?? .null,
            "linked": .string(library.link.rawValue), "bundled": .bool(isBundled),
            "files": .array(files.map { .string($0) }),
        ]
    }
}
