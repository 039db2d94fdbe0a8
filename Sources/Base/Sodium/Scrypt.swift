import CSodium

/// The key derivation of RFC 7914. It takes a lot of memory, also from somebody who tries many passwords.
public enum Scrypt {
    /// Scrypt does not accept `rounds`, `blockSize` or `parallelism`, or there is no memory for them.
    public struct Failure: Error, Sendable, CustomStringConvertible {
        public var description: String { "scrypt cannot derive a key with this cost: too little memory is free" }
    }

    /// - Parameter rounds: N, a power of 2. The derivation takes 128 · N · blockSize bytes of memory.
    public static func key(
        from password: [UInt8], salt: [UInt8], byteCount: Int, rounds: Int, blockSize: Int, parallelism: Int
    ) throws(Failure) -> [UInt8] {
        Library.prepare()
        var key = [UInt8](repeating: 0, count: byteCount)
        let status = crypto_pwhash_scryptsalsa208sha256_ll(
            password, password.count, salt, salt.count, UInt64(rounds), UInt32(blockSize), UInt32(parallelism), &key,
            key.count)
        guard status == 0 else { throw Failure() }
        return key
    }
}
