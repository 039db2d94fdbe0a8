import Glibc
import WebBasics

/// An address of this machine, and the network in which it reaches other machines without a router.
struct LocalNetwork: Equatable, CustomStringConvertible {
    var interface: String
    var address: IPAddress
    var prefixLength: Int

    var description: String { "\(address)/\(prefixLength) on \(interface)" }

    private static func bits(_ address: IPAddress) -> [Bool] {
        address.bytes.flatMap { (byte: UInt8) in (0..<8).map { (shift: Int) in (byte << shift) >= 0x80 } }
    }

    func contains(_ other: IPAddress) -> Bool {
        other.bytes.count == address.bytes.count
            && Self.bits(other).prefix(prefixLength) == Self.bits(address).prefix(prefixLength)
    }

    /// Whether this is the address of the network itself, or its broadcast address.
    func reserves(_ other: IPAddress) -> Bool {
        let host = Self.bits(other).dropFirst(prefixLength)
        return host.count > 1 && (!host.contains(true) || other.bytes.count == 4 && !host.contains(false))
    }

    /// Finds the machine that has an address of this network. The kernel asks by ARP or neighbor discovery, which firewalls let through.
    /// - Returns: the machine's hardware address, or nil if none answers within 1.5 s.
    func hardwareAddress(of other: IPAddress) async throws -> String? {
        let ip = SystemTool("/usr/bin/ip")
        let entry = ["to", other.description, "dev", interface]
        // The kernel may remember a machine that no longer has the address.
        _ = try ip.run(["neighbor", "flush"] + entry)
        // Port 9 discards what it gets.
        _ = Machine.withSocket(SOCK_DGRAM, other, port: 9) { sendto($0, "", 0, 0, $1, $2) }
        // `ip` cannot wait for the neighbor's answer, so poll its table.
        for _ in 0..<15 {
            try await Task.sleep(for: .milliseconds(100))
            let words = try ip.run(["neighbor", "show"] + entry).output.split(whereSeparator: \.isWhitespace)
            if let hardware = words.drop(while: { $0 != "lladdr" }).dropFirst().first { return String(hardware) }
        }
        return nil
    }
}
