import ClusterStatus
import Localization
import WebBasics

/// A server whose clock is wrong, and what to do about it.
struct WrongClockView: Encodable, Sendable {
    var heading: String
    var text: String

    init(_ member: MemberStatus, _ clock: ClockDeviation, _ status: ClusterStatus, _ say: Language) {
        let time = status.time ?? 0
        let shown = UInt64(max(0, Int64(clamping: time) + clock.aheadMilliseconds))
        let (wrong, right) = (Timestamp.readable(milliseconds: shown), Timestamp.readable(milliseconds: time))
        heading = say("The clock of \(member.name) is wrong")
        text =
            status.isTimeCertain
            ? say("It says \(wrong), and most servers say \(right). Posts keep the right time.")
            : say("It says \(wrong), and another server says \(right). Check both clocks.")
    }
}
