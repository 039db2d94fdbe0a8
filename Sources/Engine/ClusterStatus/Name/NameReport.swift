import ByteCoding
import WebBasics

/// The facts that one server has collected about the site's name. `NameCheck` judges those of all servers together.
package struct NameReport: Sendable, Equatable {
    /// The way in which the name is meant to lead to the machines. If the servers differ, the last case counts.
    package enum Route: UInt8, Sendable, CaseIterable {
        /// The name has an address record for each machine.
        case addressRecords
        /// The machines are the name's name servers.
        case nameServers
        /// The name has one address, which moves between the machines.
        case floatingAddress
        /// The name leads to a proxy, a load balancer or a router.
        case forwarded
    }

    /// The result of one attempt to reach the site at an address and a port.
    package struct Probe: Sendable, Hashable {
        package enum Result: UInt8, Sendable {
            /// This site has answered.
            case site
            /// The connection was accepted, but no answer came. An overloaded server looks like this.
            case mute
            /// Another site or program has answered.
            case other
            /// The connection was refused, or timed out.
            case closed
        }

        package var address: IPAddress
        package var port: UInt16
        package var result: Result

        package init(_ address: IPAddress, port: UInt16, _ result: Result) {
            (self.address, self.port, self.result) = (address, port, result)
        }
    }

    /// A name server that the parent zone names for the site.
    package struct Delegate: Sendable, Hashable {
        package var host: String
        package var addresses: [IPAddress]

        package init(_ host: String, at addresses: [IPAddress]) { (self.host, self.addresses) = (host, addresses) }
    }

    package static let (challengePort, nameServerPort): (UInt16, UInt16) = (80, 53)

    package var name: String
    package var route: Route
    /// The port of the public address.
    package var port: UInt16
    /// Nil unless the route is a floating address.
    package var floatingAddress: IPAddress?
    /// The addresses of this server's machine. The one that it announces comes first.
    package var ownAddresses: [IPAddress] = []
    /// The name's addresses. Empty if the name has none, and nil if the resolver has not answered.
    package var resolved: [IPAddress]?
    /// Empty if the name is not delegated. Nil if that was not asked, or if the parent zone has not answered.
    package var delegates: [Delegate]?
    /// The members that served during all probes. The probes of other members say nothing of their ports.
    package var serving: [String] = []
    package var probes: [Probe] = []

    package init(name: String, route: Route, port: UInt16) { (self.name, self.route, self.port) = (name, route, port) }
}

/// docs/formats/peer-messages.md describes the bytes.
extension NameReport {
    func write(to writer: inout ByteWriter) {
        func write<Item>(_ items: [Item], _ writeOne: (Item) -> Void) {
            writer.writeVarint(UInt64(items.count))
            for item in items { writeOne(item) }
        }
        func write(_ addresses: [IPAddress]) { write(addresses) { writer.writePrefixed($0.bytes) } }
        writer.write(name)
        writer.write(route.rawValue)
        writer.writeVarint(UInt64(port))
        write(floatingAddress.map { [$0] } ?? [])
        write(ownAddresses)
        writer.write(resolved != nil)
        write(resolved ?? [])
        writer.write(delegates != nil)
        write(delegates ?? []) {
            writer.write($0.host)
            write($0.addresses)
        }
        write(serving) { writer.write($0) }
        write(probes) {
            writer.writePrefixed($0.address.bytes)
            writer.writeVarint(UInt64($0.port))
            writer.write($0.result.rawValue)
        }
    }

    /// A route or a result of a later release counts as the one that raises no alarm.
    init(reading reader: inout ByteReader) throws(MalformedBytes) {
        name = try reader.readString()
        route = Route(rawValue: try reader.readByte()) ?? .forwarded
        port = UInt16(clamping: try reader.readVarint())
        floatingAddress = try reader.readAddresses().first
        ownAddresses = try reader.readAddresses()
        let (isResolved, addresses) = (try reader.readBool(), try reader.readAddresses())
        resolved = isResolved ? addresses : nil
        delegates = try reader.readBool() ? [] : nil
        for _ in 0..<(try reader.readCount(of: "name servers")) {
            let delegate = Delegate(try reader.readString(), at: try reader.readAddresses())
            delegates?.append(delegate)
        }
        for _ in 0..<(try reader.readCount(of: "members")) { serving.append(try reader.readString()) }
        for _ in 0..<(try reader.readCount(of: "probes")) {
            let (address, port) = (IPAddress(bytes: try reader.readPrefixedArray()), try reader.readVarint())
            let result = Probe.Result(rawValue: try reader.readByte()) ?? .site
            if let address { probes.append(Probe(address, port: UInt16(clamping: port), result)) }
        }
    }
}

extension ByteReader {
    fileprivate mutating func readAddresses() throws(MalformedBytes) -> [IPAddress] {
        var addresses: [IPAddress] = []
        for _ in 0..<(try readCount(of: "addresses")) {
            if let address = IPAddress(bytes: try readPrefixedArray()) { addresses.append(address) }
        }
        return addresses
    }
}
