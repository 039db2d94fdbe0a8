import Testing
import YAMLNodes

@Suite struct YAMLScalarTests {
    private func scalar(_ text: String) throws -> YAMLScalar {
        try #require(try YAMLNode.parse("key: " + text)?["key"]?.scalar)
    }

    @Test(arguments: [
        ("0", 0), ("-7", -7), ("+7", 7), ("8_011", 8011), ("0x1F4B", 8011), ("-0b11", -3), ("010", 8), ("0o10", 8),
        ("2:13:31", 8011), ("9223372036854775807", Int.max), ("-9223372036854775808", Int.min),
    ])
    func integers(text: String, value: Int) throws { #expect(try scalar(text).int == value) }

    @Test(arguments: [
        "9223372036854775808", "0xFFFFFFFFFFFFFFFFF", "59:59:59:59:59:59:59:59:59:59:59:59:59:59", "0x", "0x+1", "08",
        "1::2", "1:-0", "--1", "_1", "1.0", "",
    ])
    func noIntegers(text: String) throws { #expect(try scalar(text).int == nil) }

    @Test(arguments: [("1.5", 1.5), ("-.5", -0.5), ("1e3", 1000), ("1_0.2_5", 10.25), ("1:30.5", 90.5), ("2E-1", 0.2)])
    func fractions(text: String, value: Double) throws { #expect(try scalar(text).double == value) }

    @Test(arguments: ["1.2.3", ".inf", ".nan", "nan", "1e999", "0x1p3", ".", "e3", "1:-2", "2026-01-02"])
    func noFractions(text: String) throws { #expect(try scalar(text).double == nil) }

    @Test func truthValuesAndNull() throws {
        #expect(
            try ["true", "Yes", "ON", "false", "no", "Off"].map { try scalar($0).bool } == [
                true, true, true, false, false, false,
            ])
        #expect(try scalar("y").bool == nil && scalar("1").bool == nil)
        #expect(try ["", "~", "null", "NULL"].allSatisfy { try scalar($0).isNull })
        #expect(try !scalar("nil").isNull)
    }

    @Test("Quotes, blocks and the tag !!str make strings", arguments: ["1", "yes", "null"])
    func strings(text: String) throws {
        for form in ["'\(text)'", "\"\(text)\"", "|-\n  \(text)", "!!str \(text)"] {
            let scalar = try scalar(form)
            #expect(scalar.text == text && scalar.int == nil && scalar.double == nil && scalar.bool == nil)
            #expect(!scalar.isNull)
        }
    }
}
