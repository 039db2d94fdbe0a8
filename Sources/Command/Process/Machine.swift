import Foundation
import Glibc
import InputFiles
import WebBasics
import ZeroMQ

/// Facts about this machine that `starling setup` needs, and changes to it.
enum Machine {
    /// The user that runs the service. The group of the same name may read its settings.
    static let user = "starling"

    /// - Throws: if this machine cannot run the service. The error says what is missing.
    static func requireService() throws(CLIError) {
        guard FileManager.default.fileExists(atPath: "/run/systemd/system") else {
            throw CLIError(
                .failed,
                "this machine does not run systemd, which would start the server: use `starling cluster plan` and `starling serve`"
            )
        }
        guard geteuid() == 0 else {
            throw CLIError(.notPermitted, "only root can set up a service: run `sudo starling setup`")
        }
        guard getpwnam(user) != nil, getgrnam(user) != nil else {
            throw CLIError(
                .failed,
                "the service's user \(user) does not exist: install the package starling_….deb, which creates it"
            )
        }
    }

    /// The addresses at which other machines can reach this one. The address of the default route comes first.
    static func addresses() -> [IPAddress] { networks().map(\.address) }

    /// The same addresses with their networks.
    static func networks() -> [LocalNetwork] {
        var first: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&first) == 0 else { return [] }
        defer { freeifaddrs(first) }
        var found: [LocalNetwork] = []
        for entry in sequence(first: first, next: { $0?.pointee.ifa_next }) {
            guard let entry = entry?.pointee, entry.ifa_flags & UInt32(IFF_UP) != 0,
                let address = entry.ifa_addr.flatMap({ IPAddress(socketAddress: $0) }), !address.isLoopback,
                !isLocalToLink(address)
            else { continue }
            let mask = entry.ifa_netmask.flatMap { IPAddress(socketAddress: $0) }?.bytes ?? []
            found.append(
                LocalNetwork(
                    interface: String(cString: entry.ifa_name), address: address,
                    prefixLength: mask.reduce(0) { $0 + $1.nonzeroBitCount }))
        }
        let route = defaultInterface()
        let isFirst = { (found: LocalNetwork) in found.interface == route && found.address.bytes.count == 4 }
        return found.filter(isFirst) + found.filter { !isFirst($0) }
    }

    /// Whether the address is in fe80::/10 or 169.254.0.0/16.
    private static func isLocalToLink(_ address: IPAddress) -> Bool {
        address.bytes.count == 4
            ? address.bytes.starts(with: [169, 254]) : address.bytes[0] == 0xfe && address.bytes[1] & 0xc0 == 0x80
    }

    private static func defaultInterface() -> String? {
        for line in SystemFile.text("/proc/net/route").split(separator: "\n") {
            let fields = line.split(separator: "\t").map(String.init)
            if fields.count > 1, fields[1] == "00000000" { return fields[0] }
        }
        return nil
    }

    static func lookUp(_ name: String) -> [IPAddress] { resolve(name) ?? [] }

    /// - Returns: no addresses if the name has none, and nil if that is unknown because no resolver answers.
    static func resolve(_ name: String) -> [IPAddress]? {
        if let address = IPAddress(name) { return [address] }
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var first: UnsafeMutablePointer<addrinfo>?
        // Swift's Glibc lacks EAI_NODATA.
        let (code, noData) = (getaddrinfo(name, nil, &hints, &first), Int32(-5))
        guard code == 0 else { return code == EAI_NONAME || code == noData ? [] : nil }
        defer { freeaddrinfo(first) }
        return sequence(first: first, next: { $0?.pointee.ai_next }).compactMap { entry in
            entry?.pointee.ai_addr.flatMap { IPAddress(socketAddress: $0) }
        }
    }

    /// Whether a program listens at this port of the address, by UDP or TCP.
    static func isTaken(_ address: IPAddress, port: UInt16) -> Bool {
        [SOCK_DGRAM, SOCK_STREAM].contains { type in
            withSocket(type, address, port: port) { descriptor, place, length in
                // Connections that have just ended do not count.
                var reuses: Int32 = type == SOCK_STREAM ? 1 : 0
                setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &reuses, socklen_t(MemoryLayout<Int32>.size))
                return bind(descriptor, place, length) != 0 && errno == EADDRINUSE
            } ?? false
        }
    }

    /// Passes a new socket and the address to `body`, and closes the socket afterwards.
    /// - Returns: nil if this machine has no such sockets.
    static func withSocket<Result>(
        _ type: __socket_type, _ address: IPAddress, port: UInt16,
        _ body: (Int32, UnsafePointer<sockaddr>, socklen_t) -> Result
    ) -> Result? {
        var found: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(address.description, String(port), nil, &found) == 0 else { return nil }
        defer { freeaddrinfo(found) }
        guard let entry = found?.pointee, let place = entry.ai_addr else { return nil }
        let descriptor = socket(entry.ai_family, Int32(type.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        return body(descriptor, place, entry.ai_addrlen)
    }

    /// Whether the service may read a file. The kernel checks this as the service's user, because directories and access lists matter, too.
    static func serviceReads(_ path: String) -> Bool {
        // The unit hides these directories from the service (ProtectHome, PrivateTmp).
        let real = URL(fileURLWithPath: path).resolvingSymlinksInPath().path
        guard !["/home/", "/root/", "/run/user/", "/tmp/", "/var/tmp/"].contains(where: real.hasPrefix) else {
            return false
        }
        return asService(["test", "-r", path]) != nil
    }

    /// Whether `asService` works. It does not in a dry run without root or without the package.
    static var canActAsService: Bool { geteuid() == 0 && getpwnam(user) != nil }

    /// Runs a command as the service's user.
    /// - Returns: its output, or nil if it fails.
    static func asService(_ command: [String]) -> String? {
        let identity = ["--reuid=\(user)", "--regid=\(user)", "--init-groups"]
        guard let result = try? SystemTool("/usr/bin/setpriv").run(identity + command), result.code == 0 else {
            return nil
        }
        return result.output
    }

    /// Creates or replaces a file that only root and the service may read.
    static func write(_ text: String, to path: String) throws {
        guard let group = getgrnam(user)?.pointee.gr_gid else { return }
        try NewFile.replace(path, Array(text.utf8), mode: 0o640, forSameReaders: false)
        guard chown(path, 0, group) == 0 else {
            throw CLIError(.failed, "\(path) cannot be given to the group \(user): \(String(cString: strerror(errno)))")
        }
    }
}
