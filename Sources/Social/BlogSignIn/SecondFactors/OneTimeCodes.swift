import BlogModel
import Sodium
import StarlingCrypto
import TupleSpace

/// The key that an authenticator app shares with the site (TOTP, RFC 6238). It uses the parameters that all apps support: SHA-1, six digits and 30
/// seconds.
package struct AuthenticatorKey: Sendable {
    static let stepLength = TimeSpan.seconds(30)

    /// The number of the time step that contains `time` (RFC 6238, 4.2).
    package static func step(at time: WallTime) -> UInt64 { time.milliseconds / stepLength.milliseconds }
    let bytes: [UInt8]

    /// The key as apps read it.
    package var text: String { Base32.text(of: bytes) }
    /// The key as people copy it.
    package var groupedText: String { Base32.groups(of: bytes).joined(separator: " ") }

    /// The code of a time step (RFC 4226, section 5.3); nil if OpenSSL fails.
    func code(at step: UInt64) -> String? {
        let counter = withUnsafeBytes(of: step.bigEndian) { Array($0) }
        guard let hash = try? HMACSHA1.authenticationCode(of: counter, key: bytes) else { return nil }
        let number = hash.dropFirst(Int(hash[19] & 15)).prefix(4).reduce(0) { $0 << 8 | Int($1) } & 0x7FFF_FFFF
        return String(String(1_000_000 + number % 1_000_000).dropFirst())
    }

    /// The time step of a typed code; nil if the code is wrong. The app's clock may differ by one step.
    func step(of typed: String, at now: WallTime) -> UInt64? {
        let digits = TypedDigits.plain(typed)
        let current = max(1, Self.step(at: now))
        return (current - 1...current + 1).last {
            code(at: $0).map { ConstantTime.areEqual($0.utf8, digits.utf8) } ?? false
        }
    }
}

/// A recovery code has 120 random bits, so its fast digest cannot be reversed by guessing.
enum RecoveryCode {
    static func make() -> String { Base32.groups(of: RandomBytes.make(15)).joined(separator: "-") }

    /// Ignores case, spaces and hyphens. Codes have no 0, 1 or 8, so these stand for the letters that they resemble.
    static func digest(_ typed: String) -> String {
        let letters: [Character: Character] = ["0": "O", "1": "I", "8": "B"]
        return Secret.digest(String(typed.uppercased().filter { $0.isLetter || $0.isNumber }.map { letters[$0] ?? $0 }))
            .text
    }
}

/// Base32 (RFC 4648, section 6) for multiples of five bytes, which need no padding.
private enum Base32 {
    private static let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567")

    static func text(of bytes: [UInt8]) -> String { groups(of: bytes).joined() }

    /// The text in groups of four characters.
    static func groups(of bytes: [UInt8]) -> [String] {
        stride(from: 0, to: bytes.count, by: 5).flatMap { start -> [String] in
            let bits = bytes[start...].prefix(5).reduce(0) { $0 << 8 | Int($1) }
            let characters = stride(from: 35, through: 0, by: -5).map { alphabet[(bits >> $0) & 31] }
            return [String(characters.prefix(4)), String(characters.suffix(4))]
        }
    }
}
