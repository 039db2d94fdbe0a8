import BlogActions
import BlogModel
import Testing

@Suite("The language of a post that declares none")
struct GuessedLanguageTests {
    @Test(
        "is guessed only if the script identifies one language",
        arguments: [
            ("今日は晴れ", "ja"), ("今天是晴天", "zh"), ("안녕하세요", "ko"), ("#1 مرحبا", "ar"), ("שלום", "he"),
            ("καλημέρα", "el"), ("Guten Tag", nil), ("доброе утро", nil), ("👍 1", nil), ("", nil),
        ])
    func letters(text: String, language: String?) { #expect(PostDetails.language(of: text) == language) }
}
