import StarlingCrypto

/// The new credential in the authenticator data of a registration (WebAuthn Level 2, section 6.5.1).
struct AttestedCredential {
    private static let modelBytes = 16

    let id: [UInt8]
    /// The entries of the COSE key (RFC 9052, section 7) that are byte strings, by their labels.
    private var parameters: [Int: [UInt8]] = [:]
    private var algorithm: Int?

    /// - Parameter data: the authenticator data after the counter.
    init?(_ data: ArraySlice<UInt8>) {
        var rest = data.dropFirst(Self.modelBytes)
        guard let length = Self.take(2, from: &rest).map(Self.number), let id = Self.take(length, from: &rest),
            let map = Self.head(&rest), map.type == 5
        else { return nil }
        self.id = Array(id)
        for _ in 0..<map.number {
            guard let label = Self.head(&rest), label.type < 2, let value = Self.head(&rest), value.type < 3 else {
                return nil
            }
            if value.type == 2 {
                guard let bytes = Self.take(value.number, from: &rest) else { return nil }
                parameters[Self.integer(label)] = Array(bytes)
            } else if Self.integer(label) == 3 {
                algorithm = Self.integer(value)
            }
        }
    }

    /// The key as a SubjectPublicKeyInfo in DER; nil if it is invalid, or not for one of `Passkey.algorithms`.
    var publicKey: [UInt8]? {
        if algorithm == -7, let x = parameters[-2], let y = parameters[-3] {
            return try? P256PublicKey(point: [4] + x + y).der
        }
        if algorithm == -257, let modulus = parameters[-1], let exponent = parameters[-2] {
            return try? RSAPublicKey(modulus: modulus, exponent: exponent).der
        }
        return nil
    }

    // MARK: - The little of CBOR (RFC 8949) that such a key uses

    /// Reads an item's major type, and its value or length of up to two bytes.
    private static func head(_ rest: inout ArraySlice<UInt8>) -> (type: UInt8, number: Int)? {
        guard let first = rest.popFirst(), first & 31 < 26 else { return nil }
        let short = Int(first & 31)
        guard short >= 24 else { return (first >> 5, short) }
        return take(short - 23, from: &rest).map { (first >> 5, number($0)) }
    }

    private static func integer(_ head: (type: UInt8, number: Int)) -> Int {
        head.type == 1 ? -1 - head.number : head.number
    }

    private static func take(_ count: Int, from rest: inout ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        guard count <= rest.count else { return nil }
        defer { rest = rest.dropFirst(count) }
        return rest.prefix(count)
    }

    private static func number(_ bytes: ArraySlice<UInt8>) -> Int { bytes.reduce(0) { $0 << 8 | Int($1) } }
}
