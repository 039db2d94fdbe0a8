import Foundation
import Testing

@testable import Microblog

@Suite("The file of the search index")
struct SearchFileTests {
    @Test("is readable only by its owner, even if an earlier release created it with wider permissions")
    func mode() throws {
        let path = FileManager.default.temporaryDirectory.appendingPathComponent("starling-\(UUID()).search").path
        defer { for ending in ["", "-wal", "-shm"] { try? FileManager.default.removeItem(atPath: path + ending) } }
        func modes() throws -> [Int?] {
            let database = try SQLiteDatabase(path: path)
            try database.execute("PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS words (word TEXT)")
            return try ["", "-wal"].map {
                try FileManager.default.attributesOfItem(atPath: path + $0)[.posixPermissions] as? Int
            }
        }
        #expect(try modes() == [0o600, 0o600])
        #expect(chmod(path, 0o644) == 0)
        #expect(try modes() == [0o600, 0o600])
    }
}
