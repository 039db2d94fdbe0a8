import ByteCoding
import Synchronization
import WebBasics

/// The `Date` header of responses (RFC 9110, 6.6.1). The text is made once a second, not for each response.
enum DateField {
    private static let latest = Mutex((second: UInt64(0), text: ""))

    static var now: String {
        let second = MachineClock.wallMilliseconds / 1_000
        return latest.withLock { latest in
            if latest.second != second { latest = (second, Timestamp.http(seconds: second)) }
            return latest.text
        }
    }
}
