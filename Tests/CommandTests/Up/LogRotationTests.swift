import Foundation
import Testing

@testable import starling

@Suite struct LogRotationTests {
    @Test("A log that is too long is copied to a .1 file and truncated")
    func rotation() throws {
        let directory = try TemporaryDirectory()
        let path = try directory.write("first", to: "a.log")
        let log = try #require(FileHandle(forWritingAtPath: path))
        // As a server has it open.
        _ = fcntl(log.fileDescriptor, F_SETFL, O_APPEND)
        LogRotation(path: path, limit: 5).perform()
        #expect(!FileManager.default.fileExists(atPath: path + ".1"))
        for text in ["second", "third!"] {
            log.write(Data(text.utf8))
            LogRotation(path: path, limit: 5).perform()
        }
        log.write(Data("now".utf8))
        #expect(try String(contentsOfFile: path, encoding: .utf8) == "now")
        #expect(try String(contentsOfFile: path + ".1", encoding: .utf8) == "third!")
    }
}
