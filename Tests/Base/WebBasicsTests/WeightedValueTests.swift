import Testing
import WebBasics

@Suite("Weighted values of headers")
struct WeightedValueTests {
    @Test("keep their order, lose their case and spaces, and have the weight 1 unless they name a number")
    func list() {
        let wishes = WeightedValue.list("de-AT,\tEN ; Q=0.5,, fr;level=1;q=0 , ja;q=much, ;")
        #expect(wishes.map(\.value) == ["de-at", "en", "fr", "ja", ""])
        #expect(wishes.map(\.weight) == [1, 0.5, 0, 1, 1])
    }

    @Test("are limited in number")
    func limit() {
        #expect(WeightedValue.list(String(repeating: "de,", count: 5_000)).count == WeightedValue.limit)
    }
}
