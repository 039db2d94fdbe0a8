@testable import MastodonAPI
import Microblog
import Testing
import TupleSpace

@Suite("Cached texts")
struct TextCacheTests {
    /// Counts how often something is made anew.
    private final class Maker {
        let texts: TextCache<String>
        var made = 0

        init(bytes: Int) { texts = TextCache(bytes: bytes) }

        func text(_ id: UInt64, _ source: String, at origin: String = "here") -> String {
            let text = texts.text(about: TupleID(id), at: HashedOrigin(origin), of: source) {
                made += 1
                return Array("\(source) at \(origin)".utf8)
            }
            return String(decoding: text, as: UTF8.self)
        }
    }

    @Test("are reused only for the same source and origin")
    func sources() {
        let maker = Maker(bytes: 100_000)
        for _ in 0..<3 {
            #expect(maker.text(1, "tea") == "tea at here")
            #expect(maker.text(2, "tea") == "tea at here")
            #expect(maker.text(1, "tea", at: "there") == "tea at there")
        }
        #expect(maker.made == 3)
        #expect(maker.text(1, "coffee") == "coffee at here")
        #expect(maker.text(1, "tea") == "tea at here")
        #expect(maker.made == 5)
    }

    @Test("stay within their memory limit, and unused ones are evicted first")
    func bound() {
        let maker = Maker(bytes: 10_000)
        for id in 0..<1_000 {
            _ = maker.text(UInt64(id), "x")
            _ = maker.text(5_000, "asked for all the time")
        }
        #expect(maker.made == 1_001)
        _ = maker.text(1, "x")
        #expect(maker.made == 1_002)
    }

    @Test("of accounts are reused only until the index changes, and never for a former profile")
    func accounts() {
        let texts = AccountTexts(bytes: 8 << 20)
        func text(_ name: String, _ revision: UInt64, _ new: String) -> String {
            var account = Account(id: TupleID(7), name: "ann")
            account.profile.displayName = name
            let text = texts.text(of: account, at: HashedOrigin("here"), revision: revision) { Array(new.utf8) }
            return String(decoding: text, as: UTF8.self)
        }
        #expect(text("Ann", 5, "a") == "a" && text("Ann", 5, "b") == "a")
        #expect(text("Ann", 6, "c") == "c")
        // This request began before the change, and must not bring back the former profile.
        #expect(text("Old Ann", 5, "d") == "d" && text("Old Ann", 6, "e") == "e")
        #expect(text("Ann", 6, "f") == "f" && text("Ann", 6, "g") == "f")
    }
}
