import Glibc
import HTTPServer
import StarlingSockets
import Testing

@testable import starling

/// A restarted server, and systemd with `FileDescriptorStoreMax`.
@Suite("Sockets that the service manager keeps") struct InheritedSocketsTests {
    private let directory: TemporaryDirectory
    private let listener: NotifyListener
    private let manager: ServiceManager

    init() throws {
        directory = try TemporaryDirectory()
        listener = try NotifyListener("\(directory.path)/notify")
        manager = try #require(ServiceManager(["NOTIFY_SOCKET": "\(directory.path)/notify"]))
    }

    private func address(_ port: Int) throws -> ListenAddress { try ListenAddress("127.0.0.1:\(port)", "--http") }

    /// The sockets that a process finds if it inherits one socket.
    private static func inherit(
        _ socket: ListeningSocket, at address: ListenAddress, _ manager: ServiceManager
    ) -> InheritedSockets {
        InheritedSockets(
            ["LISTEN_PID": "7", "LISTEN_FDS": "1", "LISTEN_FDNAMES": "http"], pid: 7,
            first: fcntl(socket.descriptor, F_DUPFD, 3), at: ["http": address], manager)
    }

    @Test("After a change of the address, the old port is free before the server looks for free ports")
    func otherAddress() async throws {
        let old = try address(Ports.base())
        let kept = try ListeningSocket(host: old.host, port: Int(old.port))
        #expect(!old.isFree)
        // It overlaps with the old address, as `*:7480` and `127.0.0.1:7480` do.
        let new = try ListenAddress("*:\(old.port)", "--http", isOpen: true)
        let inherited = Self.inherit(kept, at: new, manager)
        #expect(try await listener.next() == "FDSTOREREMOVE=1\nFDNAME=http")
        #expect(!inherited.holds("http") && !new.isFree)
        // systemd closes its copy a moment later.
        async let waiting: Void = inherited.waitUntilFree(new)
        close(kept.descriptor)
        await waiting
        #expect(new.isFree)
    }

    @Test("A port that the settings still name stays open")
    func sameAddress() async throws {
        let address = try address(Ports.base())
        let kept = try ListeningSocket(host: address.host, port: Int(address.port))
        defer { close(kept.descriptor) }
        let inherited = Self.inherit(kept, at: address, manager)
        #expect(inherited.holds("http"))
        let (socket, wasOpen) = try inherited.socket(named: "http", at: address, manager)
        #expect(wasOpen && !address.isFree)
        close(socket.descriptor)
    }

    @Test("An address that this machine lacks is named before the server starts")
    func foreignAddress() throws {
        // RFC 5737: no machine has it.
        let address = try ListenAddress("192.0.2.77:7480", "--http", isOpen: true)
        #expect(address.isForeign && address.isFree)
        #expect(address.obstacle?.hasPrefix("this machine does not have this address") == true)
    }
}
