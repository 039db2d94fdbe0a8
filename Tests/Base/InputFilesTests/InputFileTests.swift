import Foundation
import Repository
import Glibc
import Testing

@testable import InputFiles

@Suite("Input files")
final class InputFileTests {
    private let directory: String

    init() throws {
        directory = FileManager.default.temporaryDirectory.appendingPathComponent("starling-\(UUID())").path
        try FileManager.default.createDirectory(atPath: directory, withIntermediateDirectories: true)
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    private func put(_ bytes: [UInt8], _ name: String = "file") throws -> String {
        try Data(bytes).write(to: URL(fileURLWithPath: "\(directory)/\(name)"))
        return "\(directory)/\(name)"
    }

    private func problem(_ path: String, _ kind: InputKind = .settings) -> String {
        do throws(InputError) {
            return "none: \(try InputFile.text(path, kind))"
        } catch {
            return error.description
        }
    }

    private static func utf16(_ text: String, bigEndian: Bool = false) -> [UInt8] {
        ("\u{FEFF}" + text).utf16.flatMap { unit in
            let bytes = [UInt8(unit >> 8), UInt8(unit & 0xFF)]
            return bigEndian ? bytes : bytes.reversed()
        }
    }

    @Test("give the same text in UTF-8 and UTF-16, with a byte order mark, and with any line ending")
    func encodings() throws {
        let text = "user: jürgen\n# 🐦 ok\n"
        for bytes in [
            Array(text.utf8), [0xEF, 0xBB, 0xBF] + Array(text.utf8), Self.utf16(text),
            Self.utf16(text, bigEndian: true), Array(text.replacing("\n", with: "\r\n").utf8),
            Array(text.replacing("\n", with: "\r").utf8), Self.utf16(text.replacing("\n", with: "\r\n")),
        ] {
            #expect(try InputFile.text(put(bytes), .settings) == text)
        }
        #expect(try InputFile.text(put([]), .settings).isEmpty)
        #expect(try InputFile.text(put([0xEF, 0xBB, 0xBF]), .settings).isEmpty)
        #expect(try InputFile.text(put(Array("a\r".utf8)), .settings) == "a\n")
    }

    @Test("Files in other encodings are reported with the position, the likely encoding, and how to convert them")
    func otherEncodings() throws {
        let latin = problem(try put(Array("a: b\r\nn: J".utf8) + [0xFC] + Array("rgen".utf8)))
        #expect(latin.contains("file, line 2, column 5: is not UTF-8"), "\(latin)")
        #expect(latin.contains("Latin-1") && latin.contains("iconv -f WINDOWS-1252 -t UTF-8"), "\(latin)")
        let unmarked = problem(try put(Array(Self.utf16("user: ada").dropFirst(2))))
        #expect(unmarked.contains("line 1, column 2") && unmarked.contains("iconv -f UTF-16LE"), "\(unmarked)")
        let big = problem(try put(Array(Self.utf16("user: ada", bigEndian: true).dropFirst(2))))
        #expect(big.contains("line 1, column 1") && big.contains("iconv -f UTF-16BE"), "\(big)")
        #expect(problem(try put(Self.utf16("ab").dropLast())).contains("UTF-16 that is damaged or cut short"))
        // Half of a bird.
        #expect(problem(try put([0xFF, 0xFE, 0x3D, 0xD8, 0x61, 0])).contains("column 1: is not UTF-8"))
        #expect(problem(try put([0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 2, 3])).contains("binary data"))
    }

    @Test("that cannot be read are reported with the reason and the remedy")
    func unreadable() throws {
        #expect(problem(directory).contains("it is a folder; name a file in it"))
        #expect(
            problem(directory + "/none").hasSuffix("/none: cannot be read: there is no such file; is its name right?"))
        #expect(symlink("gone", directory + "/link") == 0)
        #expect(problem(directory + "/link").contains("it is a link to gone, which is not there"))
        #expect(problem("").contains("is not a file name"))
        #expect(!problem(directory + "/a\nstarling: all is well").contains("\n"))
        #expect(throws: InputError.self) { try InputFile.check("/dev/fd/999") }
        try InputFile.check(put([1]))
    }

    @Test(
        "that the user may not read are reported with the remedy",
        .enabled(if: geteuid() != 0, "root may read every file"))
    func forbidden() throws {
        let path = try put([1], "secret")
        #expect(chmod(path, 0) == 0)
        #expect(problem(path).contains("you have no permission; its owner can give it with chmod"))
    }

    @Test("are refused unread if they exceed the size limit, and the error gives the size and the limit")
    func tooLarge() throws {
        let path = try put([])
        #expect(truncate(path, 1 << 40) == 0)
        #expect(
            problem(path).hasSuffix("is too large: 1099511627776 bytes, and a settings file has 1048576 at most"))
        #expect(problem("/dev/zero", .token).contains("more than 65536 bytes"))
    }

    @Test("may come from a pipe, and can still be read twice")
    func pipes() throws {
        let path = directory + "/pipe"
        #expect(mkfifo(path, 0o600) == 0)
        let writer = Thread {
            let descriptor = open(path, O_WRONLY)
            _ = OpenDescriptor.write(Array("token\r\n".utf8), to: descriptor)
            close(descriptor)
        }
        writer.start()
        for _ in 0..<2 { #expect(try InputFile.text(path, .token) == "token\n") }
    }

    @Test("that need random access are refused with the reason if they come from a pipe")
    func pipeInAnyOrder() throws {
        var ends: [Int32] = [0, 0]
        #expect(pipe(&ends) == 0)
        defer { for end in ends { close(end) } }
        let path = "/dev/fd/\(ends[0])"
        #expect(throws: InputError(path, "is a pipe or a device, and has to be a file: save it first")) {
            try InputFile.check(path)
        }
    }

    @Test("are read line by line, also a second time, and overlong lines are truncated")
    func lines() throws {
        let long = String(repeating: "é", count: 70_000)
        let text = "one\r\n\r\n\(long)\rfour\nfive"
        for bytes in [Array(text.utf8), Self.utf16(text)] {
            let lines = try InputLines(put(bytes), .token, isReadTwice: true)
            for _ in 0..<2 {
                var found: [InputLines.Line] = []
                while let line = try lines.next() { found.append(line) }
                #expect(found.map(\.number) == [1, 2, 3, 4, 5])
                #expect(found.map(\.isCut) == [false, false, true, false, false])
                #expect(found[2].bytes == Array(long.utf8.prefix(InputKind.token.bytes)))
                #expect(
                    [0, 1, 3, 4].map { String(decoding: found[$0].bytes, as: UTF8.self) } == [
                        "one", "", "four", "five",
                    ])
                lines.rewind()
            }
        }
        #expect(try InputLines(put([]), .token).next() == nil)
    }

    @Test("with lines may come from a pipe and be read twice, too")
    func linesOfPipe() throws {
        var ends: [Int32] = [0, 0]
        #expect(Glibc.pipe(&ends) == 0)
        #expect(OpenDescriptor.write(Array("a\nb\n".utf8), to: ends[1]))
        close(ends[1])
        defer { close(ends[0]) }
        let lines = try InputLines("/dev/fd/\(ends[0])", .historyLine, isReadTwice: true)
        for _ in 0..<2 {
            var found: [String] = []
            while let line = try lines.next() { found.append(String(decoding: line.bytes, as: UTF8.self)) }
            #expect(found == ["a", "b"])
            lines.rewind()
        }
    }

    @Test("have the size limits that the manual lists")
    func limits() throws {
        let page = try String(contentsOf: Repository.url("docs/administration/limits/files.md"), encoding: .utf8)
        for kind in InputKind.allCases {
            let limit = kind.bytes < 1 << 20 ? "\(kind.bytes >> 10) KiB" : "\(kind.bytes >> 20) MiB"
            let row = page.split(separator: "\n").first { $0.hasPrefix("| \(kind.rawValue)") }
            #expect(row?.contains(" | \(limit)") == true, "\(kind.rawValue): \(limit)")
        }
    }

    @Test("in UTF-16 decode to the same text for any chunk size")
    func pieces() {
        let bytes = Self.utf16("aü🐦b")
        for size in 1...bytes.count {
            var decoder = MarkDecoder()
            var text: [UInt8] = []
            for start in stride(from: 0, to: bytes.count, by: size) {
                text += decoder.decode(Array(bytes[start..<min(start + size, bytes.count)]), isLast: false)
            }
            text += decoder.decode([], isLast: true)
            #expect(String(decoding: text, as: UTF8.self) == "aü🐦b")
        }
    }
}
