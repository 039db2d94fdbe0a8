import Sodium
import Testing

struct ConstantTimeTests {
    @Test("Secrets that differ in any one bit are not equal", arguments: [1, 12, 16, 32, 33])
    func everyBit(length: Int) {
        let secret = (0..<length).map { UInt8(truncatingIfNeeded: $0 * 37) }
        #expect(ConstantTime.areEqual(secret, secret))
        for bit in 0..<8 * length {
            var other = secret
            other[bit / 8] ^= 1 << (bit % 8)
            #expect(!ConstantTime.areEqual(secret, other), "bit \(bit)")
        }
    }

    @Test("Differences in two bytes do not cancel each other out")
    func twoDifferences() {
        #expect(!ConstantTime.areEqual([1, 1], [0, 0]))
    }

    @Test("A secret equals neither its prefix nor a longer one")
    func lengths() {
        #expect(ConstantTime.areEqual([], []))
        #expect(!ConstantTime.areEqual([1, 0], [1]))
        #expect(!ConstantTime.areEqual([], [0]))
    }
}
