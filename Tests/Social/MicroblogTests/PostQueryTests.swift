import BlogModel
import BlogText
@testable import BlogTimelines
import Localization
import TestIDs
import Testing
import TupleSpace

@Suite("Parsing a search query")
struct PostQueryTests {
    private func conditions(_ text: String) -> [PostQuery.Condition] { PostQuery(text).parts.map(\.condition) }

    private func id(_ milliseconds: UInt64) -> UInt64 { milliseconds << 16 }

    @Test("conditions are those of Mastodon, also by the names that X has for them")
    func conditions() {
        #expect(conditions("green  from:@ann to:Bob") == [.words("green"), .from("@ann"), .to("Bob")])
        #expect(conditions("mentions:bob lang:pt-BR in:tea") == [.to("bob"), .language("pt"), .topic("tea")])
        #expect(conditions("in:library in:all HAS:image") == [.library, .anywhere, .trait(.media)])
        #expect(conditions("filter:links is:reply has:embed") == [.trait(.link), .trait(.reply), .trait(.link)])
        // As phones and Japanese keyboards write it.
        #expect(conditions("from: ann from：ann") == [.from("ann"), .from("ann")])
        #expect(conditions("in:\"two words\" from:\"ann\"") == [.topic("two words"), .from("ann")])
        let excluded = PostQuery("-green -from:ann +tea - -")
        #expect(excluded.parts.map(\.isExcluded) == [true, true, false, false, false])
        #expect(excluded.parts.prefix(3).map(\.condition) == [.words("green"), .from("ann"), .words("tea")])
    }

    @Test("quotes keep words together, however they are typed")
    func phrases() {
        for text in ["\"two sugars\"", "“two sugars”", "„two sugars“", "\"two sugars"] {
            #expect(
                PostQuery(text).parts.count == 1
                    && PostQuery(text).expression(by: nil)?.contains("\"two sugars\"") == true)
        }
        #expect(PostQuery("12\" vinyl").parts.map(\.text) == ["12\"", "vinyl"])
        #expect(PostQuery("-\"two sugars\" tea").parts.map(\.isExcluded) == [true, false])
    }

    @Test("a date condition covers the whole year, month or day")
    func times() {
        // 2026-01-01, 2026-02-01, 2026-02-02, 2026-03-01 and 2027-01-01, 00:00 UTC.
        let (year, february, second, march, next) = (
            id(1_767_225_600_000), id(1_769_904_000_000), id(1_769_990_400_000), id(1_772_323_200_000),
            id(1_798_761_600_000)
        )
        for (text, above, below) in [
            ("during:2026-02-01", february - 1, second), ("during:2026-02", february - 1, march),
            ("during:2026-2", february - 1, march), ("during:2026", year - 1, next), ("before:2026-02", 0, february),
            ("until:2026", 0, year), ("after:2026-01-31", february - 1, .max), ("after:2025", year - 1, .max),
            ("since:2026-02-01", february - 1, .max),
        ] as [(String, UInt64, UInt64)] {
            #expect(conditions(text) == [.time(above: TupleID(above), below: TupleID(below))], "\(text)")
        }
    }

    @Test("a mistyped condition is searched as text, with advice")
    func mistakes() {
        for (text, correction) in [
            ("form:theo", "from:theo"), ("-fromm:theo", "-from:theo"), ("befroe:2026", "before:2026"),
            ("hsa:media", "has:media"), ("langauge:de", "language:de"), ("form: theo", "from:theo"),
        ] {
            let query = PostQuery("tea \(text)")
            #expect(query.mistakes.map(\.correction) == [correction], "\(text)")
            #expect(query.mistakes.first?.mistake?.description == "Did you mean \(correction)?")
        }
        for (text, advice) in [
            ("before:lunch", "needs a year"), ("during:2026-13", "needs a year"), ("after:20", "needs a year"),
            ("during:-2026", "needs a year"), ("has:wings", "needs one of"), ("language:portuguese", "short code"),
        ] {
            let part = PostQuery(text).parts[0]
            #expect(part.isWords && part.mistake?.description.contains(advice) == true, "\(text)")
        }
        for text in ["at:noon", "12:30", "https://a.example", "to", "from:", "the question is: why", "a - b", ":-)"] {
            let parts = PostQuery(text).parts
            #expect(parts.allSatisfy { $0.isWords && !$0.isExcluded && $0.correction == nil }, "\(text)")
        }
    }

    @Test("each condition can be taken out or corrected")
    func changing() {
        let query = PostQuery("tea  from:ann -green")
        #expect(query.text(replacing: 1) == "tea -green" && query.text(replacing: 2, by: "cup") == "tea from:ann cup")
        #expect(!query.isPlain && PostQuery("tea cup").isPlain && !PostQuery("-tea").isPlain)
    }
}
