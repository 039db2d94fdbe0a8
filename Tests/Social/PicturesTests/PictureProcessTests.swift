import Foundation
import InputFiles
import Repository
import Synchronization
import Testing

@testable import Pictures

@Suite("The process that looks at a picture")
struct PictureProcessTests {
    private func run(_ script: String, within time: Duration = .seconds(60), input: TemporaryFile? = nil) throws
        -> [UInt8]
    {
        try PictureProcess("/bin/sh", ["-c", script], input: input?.descriptor).output(within: time)
    }

    @Test("gets the file on standard input, and inherits no other descriptors or Starling variables")
    func input() throws {
        let file = try TemporaryFile(Array("a picture".utf8), in: "/tmp")
        #expect(try run("exec 0</proc/self/fd/0; cat", input: file) == Array("a picture".utf8))
        // The shell's own three. While it makes a pipe it has more.
        let known = try run("ls /proc/$$/fd; env | grep -c STARLING; true")
        #expect(String(decoding: known, as: UTF8.self) == "0\n1\n2\n0\n")
    }

    @Test("fails with a picture error if it crashes, writes too much or times out")
    func crash() throws {
        let began = ContinuousClock.now
        for script in ["kill -SEGV $$", "exit 3", "exec cat /dev/zero", "exec sleep 60", "exec sleep 60 >&-"] {
            #expect(throws: PictureError.self, "\(script)") { try run(script, within: .seconds(2)) }
        }
        #expect(.now - began < .seconds(60))
    }

    @Test("is asked for its formats once for many concurrent callers, and a failure is not cached")
    func formats() async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "formats-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        let program = folder.appending(path: "program").path
        let text =
            "echo x >> \(folder.path)/asked\n[ $(wc -l < \(folder.path)/asked) -gt 1 ] && printf 'image/jpeg\\nimage/png\\nlibvips yes\\nsandbox seccomp\\n'\n"
        try ShellScript.write(text, to: program)
        let processor = PictureProcessor(.program(program))
        // The first time it fails, which is not kept.
        #expect(await processor.abilities() == nil)
        for _ in 1...2 {
            let answers = await withTaskGroup(of: PictureAbilities?.self) { group in
                for _ in 0..<50 { group.addTask { await processor.abilities() } }
                return await group.reduce(into: []) { $0.append($1) }
            }
            let known = PictureAbilities(formats: [.jpeg, .png], hasSizes: true, sandbox: .calls)
            #expect(answers == Array(repeating: known, count: 50))
        }
        #expect(try String(contentsOfFile: "\(folder.path)/asked", encoding: .utf8) == "x\nx\n")
    }

    @Test("tells the operator once how to install libvips, if it is missing", arguments: ["yes", "no"])
    func missingVips(installed: String) async throws {
        let program = FileManager.default.temporaryDirectory.appending(path: "formats-\(UUID().uuidString)").path
        defer { try? FileManager.default.removeItem(atPath: program) }
        let text = "printf 'image/jpeg\\nlibvips \(installed)\\nsandbox seccomp\\n'\n"
        try ShellScript.write(text, to: program)
        let lines = Mutex<[String]>([])
        let processor = PictureProcessor(.program(program)) { line in lines.withLock { $0.append(line) } }
        for _ in 1...2 { #expect(await processor.abilities()?.hasSizes == (installed == "yes")) }
        let warnings = lines.withLock { $0 }.filter { $0.contains("apt-get install libvips42") }
        #expect(warnings.count == (installed == "yes" ? 0 : 1))
    }

    @Test("has its output parsed strictly: truncated or malformed messages are refused")
    func message() throws {
        let small = PictureVersion(.jpeg, width: 2, height: 3, bytes: [1, 10, 10, 2])
        let full = PictureVersion(.png, width: 20, height: 30, bytes: [10, 10])
        let hash = "LOG+XCTIJJ3V-~Q:I@EgEurqO=$l"
        for made in [
            ProcessedPicture(full: full, small: small, blurhash: hash, isAnimated: true), ProcessedPicture(full: full),
        ] {
            #expect(try ProcessedPicture(message: made.message) == made)
            for end in 0..<made.message.count {
                #expect(throws: PictureError.self) { try ProcessedPicture(message: Array(made.message.prefix(end))) }
            }
        }
        for text in ["picture still <b>1234567\n\n", "picture still \(hash)\nfull text/html 1 1 1\n\nx", "\n\n"] {
            #expect(throws: PictureError.self, "\(text)") { try ProcessedPicture(message: Array(text.utf8)) }
        }
        for refusal in [
            PictureError.unreadable, .damaged, .tooMuchWork, .unsupported(.avif), .unknownLayout(.heic),
            .videoOrSound,
            .tooManyBytes(limit: 7),
            .tooManyPixels(limit: 3, width: 2, height: 4), .refused("It is too long."),
        ] {
            #expect(throws: refusal) { try ProcessedPicture(message: refusal.message) }
        }
    }

}

@Suite("The BlurHash of a picture")
struct BlurHashTests {
    @Test("equals the Python library's result for the same pixels")
    func known() {
        var pixels: [UInt8] = []
        for y in 0..<6 {
            for x in 0..<8 {
                let colours: [Int] = [x * 61 + y * 17, x * 23 + y * 89, x * y * 37 + 11]
                pixels += colours.map { UInt8($0 % 256) }
            }
        }
        #expect(BlurHash.encode(pixels, width: 8, height: 6) == "LOG+XCTIJJ3V-~Q:I@EgEurqO=$l")
    }
}
