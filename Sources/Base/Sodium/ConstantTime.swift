import CSodium

/// Compares secrets, such as codes and signatures, without revealing through the time which byte differs.
public enum ConstantTime {
    /// The time does reveal whether the lengths differ.
    public static func areEqual(_ a: some Sequence<UInt8>, _ b: some Sequence<UInt8>) -> Bool {
        let left = Array(a)
        let right = Array(b)
        return left.count == right.count && sodium_memcmp(left, right, left.count) == 0
    }
}
