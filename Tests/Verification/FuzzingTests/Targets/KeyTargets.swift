import StarlingCrypto

extension FuzzTarget {
    static let keys = [
        FuzzTarget(
            "public-keys",
            decoders: [
                "StarlingCrypto.DERValue.init(takingFrom:)", "StarlingCrypto.RSAPublicKey.init(der:)",
                "StarlingCrypto.P256PublicKey.init(der:)",
            ],
            // OpenSSL builds its tables on the first call.
            factor: 256, base: 4 << 20, seeds: keySeeds, check: checkKey),
        FuzzTarget(
            "private-keys",
            decoders: ["StarlingCrypto.CertificateKey.init(der:)", "StarlingCrypto.RSAPrivateKey.init(der:)"],
            factor: 256, base: 4 << 20, seeds: { KeySamples.privateKeys }, check: checkPrivateKey),
    ]

    private static func keySeeds() -> [[UInt8]] {
        let rsa = try? RSAPublicKey(modulus: [UInt8](repeating: 0xFF, count: 256), exponent: [1, 0, 1])
        let curve = try? P256PrivateKey(scalar: [UInt8](repeating: 7, count: 32)).publicKey
        return [rsa?.der, curve?.der].compactMap { $0 }
    }

    /// Values and keys stay the same when they are written and read again.
    private static func checkKey(_ bytes: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        for value in DERValue(bytes)?.parts ?? [] {
            try require(DERValue(value.encoded) == value, "a value changes when it is written")
        }
        func read(_ der: [UInt8]) -> [UInt8]? {
            (try? P256PublicKey(der: der).der) ?? (try? RSAPublicKey(der: der).der)
        }
        guard let der = read(Array(bytes)) else { return .refused }
        try require(read(tamper(der)) == der, "a key changes when it is written")
        return .accepted
    }

    /// Private keys stay the same when they are written and read again. An RSA key that passes for a certificate's makes valid signatures.
    private static func checkPrivateKey(_ bytes: UnsafeRawBufferPointer, _ tamper: Tamper) throws -> Verdict {
        let rsa = try? RSAPrivateKey(der: Array(bytes))
        if let der = try rsa?.der() {
            try require((try? RSAPrivateKey(der: tamper(der)).der()) == der, "an RSA key changes when it is written")
        }
        guard let key = try? CertificateKey(der: Array(bytes)) else { return rsa == nil ? .refused : .accepted }
        let der = try key.der()
        try require((try? CertificateKey(der: tamper(der)).der()) == der, "a key changes when it is written")
        if let rsa { try require(rsa.publicKey.isValid(try rsa.signature(of: der), of: der), "a signature is wrong") }
        return .accepted
    }
}
