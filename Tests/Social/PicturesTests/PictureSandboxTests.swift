import Foundation
import InputFiles
import Synchronization
import Testing

@testable import Pictures

/// Programs that this build made. This one is a bundle beside them.
func built(_ name: String) -> String {
    (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")).map {
        URL(filePath: $0).deletingLastPathComponent().appending(path: name).path
    } ?? name
}

@Suite("The sandbox in which pictures are decoded")
struct PictureSandboxTests {
    /// The output of a process that attempts the action, and the log's line about its end.
    /// - Parameter service: how the service is limited in which it runs, see `Tests/Support/ServiceFilter`.
    private func attempt(_ what: String, _ number: Int32 = 0, service: String? = nil) -> (said: String, logged: String)
    {
        let log = Mutex("")
        let trial = [built("picture-trial"), what, String(number)]
        let words = service.map { [built("service-filter"), $0] + trial } ?? trial
        let said = Result {
            try PictureProcess(words[0], Array(words.dropFirst()), input: nil).output(within: .seconds(60)) { line in
                log.withLock { $0 += line }
            }
        }
        return ((try? said.get()).map { String(decoding: $0, as: UTF8.self) } ?? "refused", log.withLock { $0 })
    }

    @Test("confines a process with seccomp and Landlock, and lets it exit normally")
    func held() { #expect(attempt("nothing") == ("seccomp landlock done", "")) }

    @Test("lets threads work, and give their memory back")
    func work() { #expect(attempt("work") == ("done", "")) }

    @Test(
        "still applies seccomp if the service's own filter forbids Landlock",
        arguments: ["kill", "refuse"])
    func inService(filter: String) {
        #expect(attempt("nothing", service: filter) == ("seccomp done", ""))
        #expect(attempt("open", service: filter).logged.hasSuffix("made the forbidden system call openat"))
    }

    @Test("gives the same results as processing without it", arguments: Sample.allCases)
    func sameResult(sample: Sample) async throws {
        let (sandboxed, plain) = (
            PictureProcessor(.program(built("picture-trial"))), PictureProcessor(.thisProcess(withVips: true))
        )
        let (known, here) = (try #require(await sandboxed.abilities()), await plain.abilities())
        #expect(
            known.sandbox == [.calls, .files] && known.formats == here?.formats && known.hasSizes == here?.hasSizes)
        // This includes files that are no pictures, which libraries compare with all formats that they know.
        let files = try [sample.bytes, Array(sample.bytes.dropFirst())].map { try TemporaryFile($0, in: "/tmp") }
        func result(_ processor: PictureProcessor, _ file: TemporaryFile, _ request: PictureRequest) async -> String {
            do { return "\(try await processor.process(file, request))" } catch { return "\(error)" }
        }
        let requests = PictureRequest.Use.allCases.map { PictureRequest($0) } + [PictureRequest(.post, keepsFile: true)]
        for file in files {
            for request in requests {
                let (one, other) = (await result(sandboxed, file, request), await result(plain, file, request))
                #expect(one == other, "\(request)")
            }
        }
    }

    @Test("prevents opening files even without seccomp and Landlock")
    func neither() {
        #expect(attempt("nothing", service: "none") == ("done", ""))
        #expect(attempt("open", service: "none") == ("not opened, done", ""))
    }

    @Test(
        "kills a process that makes a forbidden system call, and logs the call's name",
        arguments: [
            ("open", "openat"), ("create", "openat"), ("start", "execve"), ("memory", "mmap"),
        ])
    func refused(what: String, call: String) {
        let (said, logged) = attempt(what)
        #expect(said == "refused" && logged.hasSuffix("made the forbidden system call \(call)"), "\(logged)")
    }

    @Test("prevents reading the server's environment and sending it signals")
    func server() {
        #expect(attempt("environment", getpid()).logged.hasSuffix("system call openat"))
        #expect(attempt("signal", getpid()).logged.hasSuffix("system call kill"))
    }

    @Test("prevents connections to other programs on this machine")
    func connection() throws {
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(listener) }
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_addr.s_addr = inet_addr("127.0.0.1")
        var length = socklen_t(MemoryLayout<sockaddr_in>.size)
        let isListening = withUnsafeMutablePointer(to: &address) { address in
            address.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                bind(listener, $0, length) == 0 && listen(listener, 1) == 0 && getsockname(listener, $0, &length) == 0
            }
        }
        try #require(isListening)
        let (said, logged) = attempt("connect", Int32(UInt16(bigEndian: address.sin_port)))
        #expect(said == "refused" && logged.hasSuffix("made the forbidden system call socket"), "\(logged)")
        var waiting = pollfd(fd: listener, events: Int16(POLLIN), revents: 0)
        #expect(poll(&waiting, 1, 0) == 0, "somebody connected")
    }

    @Test("warns operators if the system does not offer seccomp")
    func warning() {
        #expect(PictureSandbox([.calls, .files]).warning == nil && PictureSandbox.calls.warning == nil)
        #expect(PictureSandbox.files.warning?.contains("Landlock still keeps it") == true)
        #expect(PictureSandbox([]).warning?.contains("Only its own limits") == true)
        for sandbox in [PictureSandbox([]), .calls, [.calls, .files]] {
            let abilities = PictureAbilities(formats: [.png], hasSizes: true, sandbox: sandbox)
            #expect(PictureAbilities(message: abilities.message) == abilities)
        }
    }
}
