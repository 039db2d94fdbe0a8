import Localization
import Microblog
import MicroblogHTTP

extension Language {
    /// The time since `milliseconds` in a few characters, or the date after a week. The page's script updates it by the reader's own clock.
    package func time(_ time: WallTime, now: WallTime) -> String {
        let seconds = now.since(time).wholeSeconds
        switch seconds {
        case ..<60: return self("now")
        case ..<3_600: return self("\(seconds / 60) min")
        case ..<86_400: return self("\(seconds / 3_600) h")
        case ..<(7 * 86_400): return self("\(seconds / 86_400) d")
        default: return date(time)
        }
    }

    /// A length of time. The texts of `time` say in some languages that it has passed.
    package func span(_ seconds: Double) -> String {
        let (say, minutes) = (self, UInt64(max(1, (seconds / 60).rounded(.up))))
        return switch minutes {
        case ..<60: say("\(minutes) minutes")
        case ..<1_440: say("\(minutes / 60) hours")
        default: say("\(minutes / 1_440) days")
        }
    }

    package func span(_ length: TimeSpan) -> String { span(Double(length.milliseconds) / 1_000) }
}
