import StarlingCrypto

extension P256PublicKey {
    /// Verifies the signature of a JSON Web Signature: 32 bytes each of r and s.
    public func isValid(webSignature: [UInt8], of message: [UInt8]) -> Bool {
        let numbers = [webSignature.prefix(32), webSignature.suffix(32)].map { DERValue(integer: $0) }
        return webSignature.count == 64 && isValid(DERValue(sequence: numbers).encoded, of: message)
    }
}
