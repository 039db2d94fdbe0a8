import CLibraryVersions
import Foundation
import Glibc
import YAMLNodes

/// A library that the program uses. `LibraryTests` compares the list with the program's file, with the packaging and with SECURITY.md.
struct Library: Sendable {
    enum Link: String {
        case compiledIn = "compiled in"
        case atStart = "at the start"
        /// The program works without it, and lacks a feature.
        case whenNeeded = "when needed"
    }

    let name: String
    let link: Link
    /// The beginnings of the names of its shared objects.
    let prefixes: [String]
    /// Loads the library if necessary. Nil if it is missing, or has no function that tells its version.
    let version: @Sendable () -> String?

    private init(
        _ name: String, _ link: Link, _ prefixes: String..., version: @escaping @Sendable () -> String? = { nil }
    ) {
        self.name = name
        self.link = link
        self.prefixes = prefixes
        self.version = version
    }

    static let all = [
        Library("Boost.Beast", .compiledIn) { String(cString: starling_boost_version()).replacing("_", with: ".") },
        Library("Swift", .atStart, "libswift", "libFoundation", "lib_Foundation", "libdispatch.", "libBlocksRuntime.") {
            "\(_SwiftStdlibVersion.current)"
        },
        Library("RE2", .atStart, "libre2.", "libabsl_"),
        Library("OpenSSL", .atStart, "libssl.", "libcrypto.") { String(cString: starling_openssl_version()) },
        Library("libuv", .atStart, "libuv.") { String(cString: starling_libuv_version()) },
        Library("ZeroMQ", .atStart, "libzmq.", version: zeroMQVersion),
        Library("libsodium", .atStart, "libsodium.") { text(of: "sodium_version_string") },
        Library("SQLite", .atStart, "libsqlite3.") { text(of: "sqlite3_libversion") },
        Library("zlib", .atStart, "libz.") { text(of: "zlibVersion") },
        Library("ISA-L", .atStart, "libisal."),
        Library("Expat", .atStart, "libexpat.") { text(of: "XML_ExpatVersion")?.replacing("expat_", with: "") },
        Library("md4c", .atStart, "libmd4c."),
        Library("libyaml", .atStart, "libyaml-") { YAMLLibrary.version },
        Library("libqrencode", .atStart, "libqrencode.") { text(of: "QRcode_APIVersionString") },
        Library("libedit", .atStart, "libedit."),
        Library("libstdc++", .atStart, "libstdc++.", "libgcc_s."),
        Library("glibc", .atStart, "libc.", "libm.", "ld-linux") { text(of: "gnu_get_libc_version") },
        Library("libcurl", .whenNeeded, "libcurl.") {
            starling_curl_version().map { String(String(cString: $0).drop { !$0.isNumber }.prefix { $0 != " " }) }
        },
        Library("libvips", .whenNeeded, "libvips.") { text(of: "vips_version_string", in: "libvips.so.42") },
        // libvips loads it. It is listed because the Debian package contains it.
        Library("libjpeg", .whenNeeded, "libjpeg."),
    ]

    /// - Parameter file: a shared object to load, and to search with its dependencies; nil for the program. It is never unloaded.
    private static func function(_ name: String, in file: String? = nil) -> UnsafeMutableRawPointer? {
        dlopen(file, RTLD_NOW | RTLD_LOCAL).flatMap { dlsym($0, name) }
    }

    /// Calls a C function that has no parameters, and returns a static text.
    private static func text(of name: String, in file: String? = nil) -> String? {
        typealias Function = @convention(c) () -> UnsafePointer<CChar>
        return function(name, in: file).map { String(cString: unsafeBitCast($0, to: Function.self)()) }
    }

    private static func zeroMQVersion() -> String? {
        typealias Number = UnsafeMutablePointer<CInt>
        guard let found = function("zmq_version") else { return nil }
        var (major, minor, patch): (CInt, CInt, CInt) = (0, 0, 0)
        unsafeBitCast(found, to: (@convention(c) (Number, Number, Number) -> Void).self)(&major, &minor, &patch)
        return "\(major).\(minor).\(patch)"
    }
}
