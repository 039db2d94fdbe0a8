/// A network such as `10.0.0.0/8`, or a single address.
package struct AddressRange: Hashable, Sendable {
    private let first: IPAddress
    /// The number of bits at the end in which the network's addresses differ.
    private let freeBits: Int

    package init?(_ text: some StringProtocol) {
        let halves = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let address = IPAddress(String(halves[0])) else { return nil }
        let width = halves[0].contains(":") ? 128 : 32
        var length = width
        if halves.count == 2 {
            guard let number = Int(halves[1]), (0...width).contains(number) else { return nil }
            length = number
        }
        freeBits = width - length
        first = IPAddress(bits: (address.bits >> freeBits) << freeBits)
    }

    package func contains(_ address: IPAddress) -> Bool { (address.bits ^ first.bits) >> freeBits == 0 }
}
