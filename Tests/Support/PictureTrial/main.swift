import Foundation
import Pictures

// Enters the sandbox of pictures, as `starling picture` does, and then tries what somebody would who took a decoder over. Says "done" if it could.

let words = CommandLine.arguments.dropFirst()
// With the arguments of `starling picture` it does what that does.
if words.first == "picture" {
    if words.contains("--formats") { PictureCommand.writeAbilities() }
    let use = words.dropFirst(2).first.flatMap(PictureRequest.Use.init) ?? .post
    PictureCommand.run(PictureRequest(use, keepsFile: words.contains("--keep")))
}
if words.first == "video" { VideoCommand.run(Array(words.drop { $0 != "--" }.dropFirst()), isConversion: false) }
let number = Int32(words.dropFirst().first ?? "") ?? 0
let held = PictureSandbox.enter()

func say(_ text: String) { _ = text.withCString { write(STDOUT_FILENO, $0, strlen($0)) } }

nonisolated func takeMemory(_: UnsafeMutableRawPointer?) -> UnsafeMutableRawPointer? {
    let pieces = (0..<400).map { _ in malloc(100_000) }
    for piece in pieces.reversed() { free(piece) }
    return nil
}

switch words.first {
case "nothing": say([held.contains(.calls) ? "seccomp " : "", held.contains(.files) ? "landlock " : ""].joined())
case "work":
    // As decoders do: threads that take much memory in small pieces and give it back.
    for _ in 0..<4 {
        var thread = pthread_t()
        pthread_create(&thread, nil, takeMemory, nil)
        pthread_join(thread, nil)
    }
case "open": if open("/etc/passwd", O_RDONLY) < 0 { say("not opened, ") }
case "create": _ = open("/tmp/\(UUID().uuidString)", O_CREAT | O_WRONLY, 0o600)
case "environment": _ = open("/proc/\(number)/environ", O_RDONLY)
case "connect":
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = UInt16(number).bigEndian
    address.sin_addr.s_addr = inet_addr("127.0.0.1")
    let socket = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    _ = withUnsafePointer(to: &address) { address in
        address.withMemoryRebound(to: sockaddr.self, capacity: 1) {
            connect(socket, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
        }
    }
case "start":
    let arguments = [strdup("/bin/true"), nil]
    execv("/bin/true", arguments)
case "signal": _ = kill(number, 0)
case "memory":
    // Memory that was written and can be run.
    _ = mmap(nil, 4_096, PROT_READ | PROT_WRITE | PROT_EXEC, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0)
default: say("What shall be tried?")
}
say("done")
_exit(0)
