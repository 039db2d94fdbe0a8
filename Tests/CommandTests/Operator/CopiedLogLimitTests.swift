import Microblog
import Repository
import Testing
@testable import WriteAheadLog
@testable import starling

@Suite("The manual's limits of the copied log")
struct CopiedLogLimitTests {
    @Test("match the program's limits")
    func limits() throws {
        let limits = LogCopier.Limits()
        // `BackupFolder` leaves twice as much free as a server's own log needs.
        let freeBytes = 2 * LogOptions().freeBytesKept
        let table = """
            | --- | ---: |
            | log and media of one history since its newest backup, and as much before its newest one that has not failed a trial | \(size(limits.bytes)) |
            | disk space that the copy leaves free | \(size(Int(freeBytes))) |
            | minutes after which an idle site writes an empty file | \(limits.idlePause.wholeMinutes) |
            | small files that are merged into one | \(limits.piecesPerMerge) |
            """
        #expect(try Repository.text("docs/administration/limits/backups.md").contains(table + "\n\n"), "\(table)")
    }

    private func size(_ bytes: Int) -> String {
        bytes.isMultiple(of: 1 << 30) ? "\(bytes >> 30) GiB" : "\(bytes >> 20) MiB"
    }
}
