import ByteCoding

/// Replaces SipHash for the keys of sets and dictionaries that every request passes. A leader hashes more than ten such keys for each write.
///
/// Clients choose some of these keys. Because the salt is secret, they cannot choose many that collide.
package enum SaltedHash {
    private static let salt = UInt64.random(in: .min ... .max)

    /// - Parameter seed: the seed of the hash table.
    package static func of(_ first: UInt64, _ second: UInt64 = 0, seed: Int) -> Int {
        var hash = StableHash(salt &+ UInt64(truncatingIfNeeded: seed))
        hash.mix(first)
        hash.mix(second)
        return Int(truncatingIfNeeded: hash.value)
    }
}
