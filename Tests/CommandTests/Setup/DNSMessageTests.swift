import Testing
import WebBasics

@testable import starling

@Suite struct DNSMessageTests {
    /// A referral for x.example to a.x.example, with its glue record. Both names end with a pointer.
    private let referral = Array(Self.parts.joined())
    private static let parts: [[UInt8]] = [
        [0, 7, 0x80, 0, 0, 1, 0, 0, 0, 1, 0, 1], Array("\u{1}X\u{7}example\0".utf8), [0, 2, 0, 1],
        [0xc0, 12, 0, 2, 0, 1, 0, 0, 1, 44, 0, 4, 1, 97, 0xc0, 12],
        [0xc0, 39, 0, 1, 0, 1, 0, 0, 1, 44, 0, 4, 192, 0, 2, 1],
    ]

    @Test("A referral gives the name servers and their addresses")
    func reading() throws {
        let message = try #require(DNSMessage(response: referral))
        #expect(message.id == 7 && message.isAnswer)
        #expect(message.records(.nameServer, of: "x.example").map(\.host) == ["a.x.example"])
        #expect(message.addresses(of: "a.x.example") == [IPAddress("192.0.2.1")])
        #expect(DNSMessage.query(.nameServer, of: "X.example", id: 7, isRecursive: false)?[12...] == referral[12..<27])
    }

    @Test("An SOA record shows that a machine with DNS failover has answered")
    func authority() throws {
        let parts: [[UInt8]] = [
            [0, 7, 0x84, 0, 0, 1, 0, 1, 0, 0, 0, 0], Array("\u{1}x\u{7}example\0".utf8), [0, 6, 0, 1],
            [0xc0, 12, 0, 6, 0, 1, 0, 0, 0, 60, 0, 24, 0xc0, 12, 0xc0, 12],
            // The numbers that all releases have served.
            [0, 0, 0, 1, 0, 0, 0x1c, 0x20, 0, 0, 7, 8, 0, 0x12, 0x75, 0, 0, 0, 0, 60],
        ]
        let message = try #require(DNSMessage(response: Array(parts.joined())))
        #expect(message.records(.authority, of: "x.example").map(\.numbers) == [NameServers.zoneNumbers])
    }

    @Test("A cut or changed response is refused or read, and pointers in a circle end")
    func damaged() {
        #expect(referral.indices.allSatisfy { DNSMessage(response: Array(referral[..<$0])) == nil })
        var circle = referral
        circle[28] = 27
        #expect(DNSMessage(response: circle) == nil)
        for place in referral.indices {
            for byte in UInt8.min ... .max {
                var changed = referral
                changed[place] = byte
                let names = DNSMessage(response: changed)?.records.flatMap { [$0.name, $0.host ?? ""] } ?? []
                #expect(names.joined().utf8.allSatisfy { (33..<127).contains($0) })
            }
        }
    }
}
