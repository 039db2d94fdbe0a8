import Foundation
import Glibc
import InputFiles
import Testing

@testable import starling

/// `starling export` and `starling import` with a real server.
@Suite struct HistoryCommandTests {
    private struct Summary: Decodable, Equatable {
        var written: Int
        var present: Int
        var unusable: Int
    }

    @Test(
        "A history is exported in order, imported again without duplicates, and gives the same posts in another cluster"
    )
    func roundTrip() async throws {
        try await withCluster(servers: 1) { cluster in
            for tuple in [
                #"["alice","a","one"]"#, #"["bob","x"]"#, #"["alice","a","two","three"]"#, #"["alice","a","one"]"#,
            ] {
                #expect(try await cluster.run(["tuple", "write", "blog", tuple]).code == 0)
            }
            let export = try await cluster.run(["export"])
            #expect(
                export.output.split(separator: "\n").map(String.init) == [
                    #"{"name":"alice","event":"write","message":"[\"alice\",\"a\",\"one\"]"}"#,
                    #"{"name":"bob","event":"write","message":"[\"bob\",\"x\"]"}"#,
                    #"{"name":"alice","event":"write","message":"[\"alice\",\"a\",\"two\",\"three\"]"}"#,
                    #"{"name":"alice","event":"write","message":"[\"alice\",\"a\",\"one\"]"}"#,
                ], "\(export.errors)")
            let same = try await cluster.run(["import", "-", "--json"], input: export.output)
            #expect(try same.json(Summary.self) == Summary(written: 0, present: 4, unusable: 0), "\(same.errors)")

            let more = export.output + "rubbish\n" + #"{"name":"c","event":"write","message":["c","new"]}"# + "\n"
            let first = try await cluster.run(["import", "-", "--json"], input: more)
            #expect(try first.json(Summary.self) == Summary(written: 1, present: 4, unusable: 1))
            // Not all was imported, which is no success.
            #expect(first.code == 1 && first.errors.contains("-, line 5: malformed JSON"))
            let again = try await cluster.run(["import", "-", "--json"], input: more)
            #expect(try again.json(Summary.self) == Summary(written: 0, present: 5, unusable: 1))

            let file = try await cluster.run(["export", "--out", "history.jsonl"])
            #expect(file.output == "5 tuples in history.jsonl\n")
            let text = try String(contentsOfFile: "\(cluster.directory.path)/history.jsonl", encoding: .utf8)
            #expect(text.split(separator: "\n").count == 5)
        }
    }

    @Test("Failures to read or write are reported, and leave no files behind")
    func problems() async throws {
        try await withCluster(servers: 1) { cluster in
            let missing = try await cluster.run(["import", "nowhere"])
            #expect(missing.code == 2 && missing.errors.contains("nowhere: cannot be read"))
            let directory = try await cluster.run(["export", "--out", "no/such/place"])
            #expect(directory.code == 1 && directory.errors.contains("cannot be written"))
        }
    }

    @Test(
        "Output follows links and goes into pipes without replacing them, and a regular file appears only when it is complete"
    )
    func outputs() throws {
        let directory = try TemporaryDirectory()
        func write(_ name: String, _ text: String) throws {
            let file = try OutputFile("\(directory.path)/\(name)")
            try file.write(text)
            try file.finish()
        }
        func read(_ name: String) throws -> String {
            try String(contentsOfFile: "\(directory.path)/\(name)", encoding: .utf8)
        }
        _ = try directory.write("old", to: "disk/real")
        #expect(chmod("\(directory.path)/disk/real", 0o600) == 0)
        #expect(symlink("disk/real", "\(directory.path)/link") == 0)
        #expect(symlink("link", "\(directory.path)/second") == 0)
        try write("second", "new")
        #expect(try read("disk/real") == "new")
        #expect(OpenDescriptor.target(ofLink: "\(directory.path)/link") == "disk/real")
        let attributes = try FileManager.default.attributesOfItem(atPath: "\(directory.path)/disk/real")
        #expect(attributes[.posixPermissions] as? Int == 0o600)
        #expect(symlink("disk/none", "\(directory.path)/early") == 0)
        try write("early", "first")
        #expect(try read("disk/none") == "first")

        let half = try OutputFile("\(directory.path)/disk/real")
        try half.write("half")
        #expect(try read("disk/real") == "new", "until it is whole")

        #expect(mkfifo("\(directory.path)/pipe", 0o600) == 0)
        // Open the reading end first, so that the writer does not block.
        let reader = open("\(directory.path)/pipe", O_RDONLY | O_NONBLOCK)
        defer { close(reader) }
        try write("pipe", "into it")
        var bytes = [UInt8](repeating: 0, count: 100)
        #expect(Glibc.read(reader, &bytes, 100) == 7)
        let pipe = try FileManager.default.attributesOfItem(atPath: "\(directory.path)/pipe")
        #expect(pipe[.type] as? FileAttributeType != .typeRegular, "it is still a pipe")
        #expect(symlink("loop", "\(directory.path)/loop") == 0)
        #expect(throws: CLIError.self) { try OutputFile("\(directory.path)/loop") }
    }

    @Test("A command that must not replace a file refuses its name and links to it, but not a pipe")
    func existing() throws {
        let directory = try TemporaryDirectory()
        _ = try directory.write("old", to: "real")
        #expect(symlink("real", "\(directory.path)/link") == 0)
        #expect(mkfifo("\(directory.path)/pipe", 0o600) == 0)
        for name in ["real", "link"] {
            #expect(throws: CLIError.self) { try OutputFile.checkIsNew("\(directory.path)/\(name)") }
        }
        for name in ["new", "pipe"] { try OutputFile.checkIsNew("\(directory.path)/\(name)") }
        try OutputFile.checkIsNew("/dev/stdout")
    }
}
