import Glibc
import Testing
import WebBasics

@Suite("The calendar")
struct CivilDateTests {
    @Test("agrees with the C library on every day from 1900 to 2400, in both directions")
    func days() {
        let wrong = (-25_567...157_419).first { days in
            var (seconds, parts) = (time_t(days * 86_400), tm())
            gmtime_r(&seconds, &parts)
            let date = CivilDate(
                year: Int(parts.tm_year) + 1_900, month: Int(parts.tm_mon) + 1, day: Int(parts.tm_mday))
            return CivilDate(daysSince1970: days) != date || date.daysSince1970 != days
                || date.weekday != Int(parts.tm_wday)
        }
        #expect(wrong == nil)
    }

    @Test("timestamps from 1970 on are read as they were written", arguments: [UInt64(0), 951_782_400, 4_107_542_399])
    func timestamps(seconds: UInt64) {
        #expect(Timestamp.milliseconds(iso8601: Timestamp.iso8601(milliseconds: seconds * 1_000)) == seconds * 1_000)
        #expect(Timestamp.seconds(http: Timestamp.http(seconds: seconds)) == seconds)
        #expect(Timestamp.milliseconds(iso8601: "1969-12-31T23:59:59Z") == nil)
    }
}
