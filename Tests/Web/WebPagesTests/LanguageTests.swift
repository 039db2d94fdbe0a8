import Microblog
import HTTPServer
import MicroblogHTTP
import Localization
import Testing

@testable import WebPages

@Suite("Languages")
struct LanguageTests {
    @Test("browsers get the language that they want most of those that there are")
    func choice() {
        for (wishes, code) in [
            ("de-AT,de;q=0.9,en;q=0.8", "de"), ("pt, fr;q=0.5, es;q=0.7", "es"), ("ja;q=0, *", "en"), ("", "en"),
            ("AR", "ar"), ("de;q=x", "de"),
        ] {
            #expect(Languages.best(for: wishes).code == code, "\(wishes)")
        }
    }

    @Test("dates are written as people in each language do, and a time to come does not say that it has passed")
    func times() throws {
        let (then, now) = (WallTime(milliseconds: 1_788_652_800_000), WallTime(milliseconds: 1_798_156_800_000))
        for (code, date, left) in [
            ("en", "Sep 6, 2026", "5 minutes"), ("de", "6. Sept. 2026", "5 Minuten"),
            ("fr", "6 sept. 2026", "5 minutes"),
            ("es", "6 sept 2026", "5 minutos"), ("ja", "2026年9月6日", "5分"), ("ar", "6 سبتمبر 2026", "5 دقائق"),
        ] {
            let say = try #require(Languages.named(code))
            #expect(say.date(then) == date && say.time(then, now: now) == date && say.span(300) == left, "\(code)")
        }
    }
}
