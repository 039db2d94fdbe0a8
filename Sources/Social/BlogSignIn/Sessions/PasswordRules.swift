import Localization
import WebResources

/// The rules for passwords. Length is what counts: no rule asks for capitals or signs.
package enum PasswordRules {
    package static let length = 8...128

    /// The problem with the password; nil if there is none.
    package static func problem(_ password: String, of name: String) -> Phrase? {
        guard password.count >= length.lowerBound else {
            return Phrase("a password has at least \(length.lowerBound) characters")
        }
        guard password.count <= length.upperBound, password.utf8.count <= length.upperBound * 4 else {
            return Phrase("a password has at most \(length.upperBound) characters")
        }
        let bare = bare(password)
        if bare == Self.bare(name) || bare.isEmpty || Set(password).count < 3 || isSequence(password)
            || common.contains(bare) || common.contains(password.lowercased())
        {
            return Phrase("this password is too common; use a few unrelated words")
        }
        return nil
    }

    /// The password in lower case, with letters for look-alike digits, and without digits and signs at the ends: `P4ssw0rd!99` is `password`.
    private static func bare(_ password: String) -> String {
        let isLetter: (Character) -> Bool = { $0.isLetter }
        let letters: [Character: Character] = [
            "0": "o", "1": "i", "3": "e", "4": "a", "5": "s", "7": "t", "@": "a", "$": "s",
        ]
        let lower = Substring(password.lowercased())
        guard let first = lower.firstIndex(where: isLetter), let last = lower.lastIndex(where: isLetter) else {
            return ""
        }
        return String(lower[first...last].map { letters[$0] ?? $0 })
    }

    /// Whether the whole password is a sequence from the alphabet, the digits or a keyboard.
    private static func isSequence(_ password: String) -> Bool {
        let rows = [
            "abcdefghijklmnopqrstuvwxyz", "01234567890", "qwertyuiop", "asdfghjkl", "zxcvbnm", "qazwsxedcrfvtgb",
            "1qaz2wsx3edc4rfv",
        ]
        let text = password.lowercased()
        return rows.contains { $0.contains(text) || String($0.reversed()).contains(text) || (text + text).contains($0) }
    }

    /// Common passwords in lower case. They are read when the first password is checked.
    static let common: Set<String> = {
        guard let file = web_resource("common-passwords.txt")?.pointee else {
            preconditionFailure("common-passwords.txt is not in Sources/Social/WebResources/assets.c")
        }
        let text = String(decoding: UnsafeBufferPointer(start: file.bytes, count: file.count), as: UTF8.self)
        let lines = text.split(separator: "\n").filter { !$0.hasPrefix("#") }
        return Set(lines.flatMap { $0.split(separator: " ") }.map(String.init))
    }()
}
