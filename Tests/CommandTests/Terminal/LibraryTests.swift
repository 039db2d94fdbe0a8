import Foundation
import Repository
import Testing

/// `starling version --libraries` must agree with the program's file, the sources, the Debian package and SECURITY.md.
@Suite struct LibraryTests {
    private struct Listed: Decodable {
        var name: String
        var version: String?
        var linked: String
        var bundled: Bool
        var files: [String]
    }

    private struct Output: Decodable {
        var libraries: [Listed]
    }

    /// Shared objects, as the packaging finds them. Their paths have no symbolic links.
    private struct Found: Decodable {
        /// The program's file names these.
        var needed: [String]
        /// The loader loads these at the start.
        var started: [String]
        /// The sources name these, for `dlopen`.
        var opened: [String]
        /// The Debian package contains these.
        var packaged: [String]
        /// The folders in /usr/include from which the sources include headers.
        var included: [String]
    }

    private static let finder = #"""
        import json, re, sys
        from pathlib import Path
        import debian_package, libvips
        from contents import libraries, output, system_library

        program, sources = Path(sys.argv[1]), Path(sys.argv[2])
        code = "".join(file.read_text() for file in sources.rglob("*") if file.suffix in (".c", ".cpp", ".h", ".hpp"))
        started = {Path(path).name: Path(path) for path in re.findall(r"(/\S+) \(0x", output("ldd", program))}
        opened = {name: system_library(name) for name in re.findall(r'dlopen\("(.+?)", (?!.*RTLD_NOLOAD)', code)}
        loaded = started | opened | {name: path for file in opened.values() for name, path in libraries(file).items()}
        files = {
            "needed": [started[name] for name in re.findall(r"NEEDED +(\S+)", output("objdump", "-p", program))],
            "started": started.values(),
            "opened": opened.values(),
            "packaged": [path for name, path in loaded.items() if name == libvips.NAME or debian_package.comes_along(name, path)],
        }
        included = set(re.findall(r"#include <(\w+)/", code)) - {"arpa", "asm", "linux", "net", "netinet", "sys"}
        print(json.dumps({key: [str(path.resolve()) for path in paths] for key, paths in files.items()} | {"included": list(included)}))
        """#

    private let directory: TemporaryDirectory

    init() throws { directory = try TemporaryDirectory() }

    private func find() async throws -> Found {
        let arguments = ["-B", "-c", Self.finder, try Program.executable().path, Repository.url("Sources").path]
        let result = try await Program.run(
            at: "/usr/bin/env", ["PYTHONPATH=\(Repository.url("packaging").path)", "/usr/bin/python3"] + arguments,
            in: directory)
        try #require(result.code == 0, "\(result.errors)")
        return try result.json(Found.self)
    }

    @Test("The list of libraries has all that the program links, and SECURITY.md says who brings each")
    func agreement() async throws {
        let listed = try await Program.run(["version", "--libraries", "--json"], in: directory).json(Output.self)
            .libraries
        let found = try await find()
        #expect(![found.needed, found.opened, found.included].contains([]), "\(found)")
        let unlisted = Set(found.needed + found.opened + found.packaged).subtracting(listed.flatMap(\.files))
        #expect(unlisted.isEmpty, "add these to Library.all")
        for folder in found.included {
            #expect(listed.contains { $0.name.lowercased().hasPrefix(folder) }, "add \(folder) to Library.all")
        }
        let rows = listed.map { library in
            let link =
                library.files.isEmpty
                ? "compiled in" : library.files.allSatisfy(found.started.contains) ? "at the start" : "when needed"
            #expect(library.linked == link, "\(library)")
            #expect(library.version.map { $0.wholeMatch(of: #/\d+(\.\d+)+/#) != nil } ?? true, "\(library)")
            let source = library.files.allSatisfy(found.packaged.contains) ? "Starling" : "the system"
            return "| \(library.name) | \(link) | \(source) |"
        }
        let documented = try Repository.text("SECURITY.md").matches(
            of: #/\n(\| [^|]+ \| [^|]+ \| (?:Starling|the system) \|)/#)
        #expect(documented.map { String($0.1) } == rows)
    }

    @Test("A library beside the program counts as Starling's own")
    func bundled() async throws {
        func listed(_ program: String) async throws -> Listed {
            let result = try await Program.run(
                at: "/usr/bin/env", ["LD_LIBRARY_PATH=\(directory.path)", program, "version", "--libraries", "--json"],
                in: directory)
            return try #require(try result.json(Output.self).libraries.first { $0.name == "zlib" })
        }
        let system = try await listed(Program.executable().path)
        try FileManager.default.copyItem(atPath: Program.executable().path, toPath: "\(directory.path)/starling")
        try FileManager.default.copyItem(atPath: system.files[0], toPath: "\(directory.path)/libz.so.1")
        #expect(try await listed("\(directory.path)/starling").bundled && !system.bundled)
        let words = try await Program.run(["version", "--libraries"], in: directory).output
        #expect(words.contains(#/\nzlib +\d\S+ +at the start +the system +\/\S+\n/#), "\(words)")
    }

    @Test("The machine's openssl.cnf has no effect")
    func configuration() async throws {
        // OpenSSL would look for every algorithm in a provider that is not there.
        let file = try directory.write(
            "openssl_conf = start\n[start]\nalg_section = algorithms\n[algorithms]\ndefault_properties = fips=yes\n",
            to: "openssl.cnf")
        let result = try await Program.run(
            at: "/usr/bin/env",
            ["OPENSSL_CONF=\(file)", Program.executable().path, "cert", "authority", "--out", "plan"], in: directory)
        #expect(result.code == 0, "\(result.errors)")
    }
}
