/// The key of a post form. It makes the form a single post, however often the form is sent.
package enum FormKey {
    /// A random key with 128 bits.
    package static func random() -> String {
        var generator = SystemRandomNumberGenerator()
        return String(generator.next(), radix: 16) + String(generator.next(), radix: 16)
    }

    /// Whether a form's key can be one of ours. Other texts are ignored.
    package static func isValid(_ text: String) -> Bool {
        (8...64).contains(text.utf8.count) && text.allSatisfy(\.isHexDigit)
    }
}
