/// A point on the curve P-256. It verifies ES256: signatures by ECDSA with SHA-256.
public struct P256PublicKey: Sendable {
    static let numberBytes = 32
    static let pointBytes = 1 + 2 * numberBytes
    /// The identifier `prime256v1`.
    private static let curve = DERValue(.objectIdentifier, [0x2A, 0x86, 0x48, 0xCE, 0x3D, 3, 1, 7])
    /// The identifier `ecPublicKey`.
    private static let algorithm = DERValue(.objectIdentifier, [0x2A, 0x86, 0x48, 0xCE, 0x3D, 2, 1])

    let key: Key
    /// The point as in ANSI X9.63: the byte 4, and 32 bytes each of x and y.
    public let point: [UInt8]

    init(_ key: Key, point: [UInt8]) {
        self.key = key
        self.point = point
    }

    public init(point: [UInt8]) throws(CryptoError) {
        // OpenSSL also reads compressed and hybrid points, and the point at infinity.
        guard point.count == Self.pointBytes, point[0] == 4 else {
            throw CryptoError("a point must have \(Self.pointBytes) bytes, and begin with 4")
        }
        self.point = point
        key = try OpenSSL.run { () throws(CryptoError) in try Key.p256(point: point) }
    }

    /// Reads a SubjectPublicKeyInfo that names its curve.
    public init(der: [UInt8]) throws(CryptoError) {
        let point = Array(der.suffix(Self.pointBytes))
        guard der == Self.der(of: point) else { throw CryptoError("the key is not a P-256 key") }
        try self.init(point: point)
    }

    /// The key as a SubjectPublicKeyInfo.
    public var der: [UInt8] { Self.der(of: point) }

    private static func der(of point: [UInt8]) -> [UInt8] {
        DERValue(sequence: [DERValue(sequence: [algorithm, curve]), DERValue(.bitString, [0] + point)]).encoded
    }

    /// - Parameter signature: in DER.
    public func isValid(_ signature: [UInt8], of message: [UInt8]) -> Bool {
        OpenSSL.run { key.isValid(signature, of: message) }
    }

    /// - Parameter webSignature: as JSON Web Signatures have it (RFC 7518, 3.4): 32 bytes each of r and s.
    public func isValid(webSignature: [UInt8], of message: [UInt8]) -> Bool {
        guard webSignature.count == 2 * Self.numberBytes else { return false }
        let numbers = [webSignature.prefix(Self.numberBytes), webSignature.suffix(Self.numberBytes)]
        return isValid(DERValue(sequence: numbers.map { DERValue(integer: $0) }).encoded, of: message)
    }
}
