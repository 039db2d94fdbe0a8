// swift-tools-version: 6.2
// The fuzzers: a package of its own, because everything in it is compiled for libFuzzer and AddressSanitizer. script/fuzz
// builds and runs it. It compiles the modules that read foreign bytes, from the same sources as the project, and no others:
// of the gateways only the files that parse, so that no HTTP server has to be built.
import Foundation
import PackageDescription

let settings: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .treatAllWarnings(as: .error),
    // The project's trait.
    .define("TLS"),
    // Optimised, but with assertions; internals are visible to the targets, as they are to tests.
    .unsafeFlags(["-sanitize=fuzzer,address", "-assert-config", "Debug", "-enable-testing"]),
]

/// The module's folder, in whichever layer has it.
func folder(of module: String) -> String {
    let folders = ["Base", "Engine", "Social", "Web", "Verification"].map { "Sources/\($0)/\(module)" }
    return folders.first { FileManager.default.fileExists(atPath: "\(Context.packageDirectory)/\($0)") } ?? module
}

func module(
    _ name: String, _ dependencies: [Target.Dependency], exclude: [String] = [], sources: [String]? = nil
) -> Target {
    .target(
        name: name, dependencies: dependencies, path: folder(of: name), exclude: exclude, sources: sources,
        swiftSettings: settings)
}

let deque = Target.Dependency.product(name: "DequeModule", package: "swift-collections")
let heap = Target.Dependency.product(name: "HeapModule", package: "swift-collections")

let package = Package(
    name: "starling-fuzz",
    dependencies: [
        .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
        .package(url: "https://github.com/apple/swift-crypto", from: "4.5.2"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
        .package(url: "https://github.com/apple/swift-certificates", from: "1.21.1"),
        .package(url: "https://github.com/apple/swift-asn1", from: "1.7.4"),
    ],
    targets: [
        .systemLibrary(
            name: "CZeroMQ", path: "Sources/Base/CZeroMQ", pkgConfig: "libzmq", providers: [.apt(["libzmq3-dev"])]),
        .systemLibrary(
            name: "CSodium", path: "Sources/Base/CSodium", pkgConfig: "libsodium", providers: [.apt(["libsodium-dev"])]),
        .systemLibrary(
            name: "CSQLite", path: "Sources/Base/CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
        .systemLibrary(
            name: "CZlib", path: "Sources/Base/CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
        .target(name: "CChecksum", path: "Sources/Base/CChecksum"),
        .target(name: "CSandbox", path: "Sources/Base/CSandbox"),
        .target(name: "CVersion", path: "Sources/Base/CVersion"),
        .target(name: "CVips", path: "Sources/Base/CVips", linkerSettings: [.linkedLibrary("dl")]),
        .target(name: "CCurl", path: "Sources/Base/CCurl", linkerSettings: [.linkedLibrary("dl")]),
        .target(name: "CRE2", path: "Sources/Base/CRE2", linkerSettings: [.linkedLibrary("re2")]),
        .target(
            name: "WebResources", path: "Sources/Social/WebResources",
            exclude: ["Assets", "Languages", "Templates", "common-passwords.txt", "openapi.json"]),
        module("ByteCoding", ["CChecksum"]),
        module("InputFiles", []),
        module("Localization", []),
        module("Timeouts", []),
        module("WebBasics", ["ByteCoding"]),
        module("Sodium", ["CSodium"]),
        module("Zlib", ["CZlib"]),
        module(
            "Certificates",
            [
                "InputFiles", "WebBasics", "ZeroMQ",
                .product(name: "X509", package: "swift-certificates"),
                .product(name: "SwiftASN1", package: "swift-asn1"),
                .product(name: "Crypto", package: "swift-crypto"),
            ]),
        module("ZeroMQ", ["CZeroMQ", "WebBasics"]),
        module("Raft", ["ByteCoding", deque]),
        module("TupleSpace", ["ByteCoding", "CRE2", deque]),
        module("ClientProtocol", ["ByteCoding", "TupleSpace"]),
        module("WriteAheadLog", ["ByteCoding", "Raft"]),
        module("Replica", ["CVersion", "ByteCoding", "Raft", "TupleSpace", deque]),
        module("Blobs", ["ByteCoding", "Sodium", "Raft", "WriteAheadLog", deque]),
        module("SMTP", ["CCurl", "InputFiles", "WebBasics"]),
        module("Pictures", ["CSandbox", "CVips", "InputFiles", "Zlib"]),
        module("ReferenceModel", ["ByteCoding", "TupleSpace"]),
        module(
            "Simulation",
            ["ByteCoding", "Raft", "TupleSpace", "ClientProtocol", "WriteAheadLog", "Replica", "ReferenceModel", deque]),
        module("Queues", ["WebBasics", "TupleSpace"]),
        module(
            "StarlingClient",
            [
                "ByteCoding", "InputFiles", "Timeouts", "ZeroMQ", "Raft", "TupleSpace", "ClientProtocol", "Queues",
                .product(name: "Logging", package: "swift-log"),
            ]),
        module("ClusterStatus", ["ByteCoding", "ZeroMQ", "Raft", "TupleSpace"]),
        module(
            "PeerTransport",
            [
                "InputFiles", "WebBasics", "ZeroMQ", "Certificates", "Raft",
                deque,
                .product(name: "X509", package: "swift-certificates"),
                .product(name: "SwiftASN1", package: "swift-asn1"),
                .product(name: "NIOCore", package: "swift-nio"),
                .product(name: "NIOPosix", package: "swift-nio"),
                .product(name: "NIOHTTP1", package: "swift-nio"),
                .product(name: "NIOTLS", package: "swift-nio"),
                .product(name: "NIOSSL", package: "swift-nio-ssl"),
            ]),
        module(
            "Cluster",
            [
                "ByteCoding", "InputFiles", "Timeouts", "WebBasics", "Sodium", "ZeroMQ", "Certificates", "Raft",
                "TupleSpace", "WriteAheadLog",
                "Replica", "ClientProtocol", "ClusterStatus", "PeerTransport", "Blobs",
            ]),
        module("TupleJSON", ["ByteCoding", "TupleSpace"]),
        module("RichText", ["WebBasics"]),
        module(
            "Federation",
            [
                "WebBasics", "Sodium", "TupleSpace", "TupleJSON", "RichText",
                .product(name: "CryptoExtras", package: "swift-crypto"),
            ]),
        module(
            "Microblog",
            [
                "WebResources", "ByteCoding", "CSQLite", "InputFiles", "Localization", "Timeouts", "Sodium", "Blobs",
                "Pictures",
                "TupleSpace", "TupleJSON", "RichText", "Federation", "SMTP", heap,
            ]),
        module("LegacyClients", ["TupleSpace"], sources: ["XMLRPC"]),
        module(
            "OutgoingHTTP", ["WebBasics"],
            sources: ["OutgoingURL.swift", "OutgoingURL+References.swift"]),
        module(
            "LinkPreviews", ["WebBasics", "TupleJSON", "RichText", "Federation", "Microblog", "OutgoingHTTP"],
            sources: ["PageEncoding.swift", "PageHead.swift"]),
        .target(
            name: "Fuzzing",
            dependencies: [
                "ByteCoding", "ZeroMQ", "Raft", "TupleSpace", "ClientProtocol", "WriteAheadLog", "Replica",
                "Simulation", "StarlingClient", "Certificates", "PeerTransport", "Cluster", "TupleJSON", "RichText",
                "Federation",
                "Microblog", "WebBasics", "LegacyClients", "Blobs", "Pictures", "OutgoingHTTP", "LinkPreviews",
                .product(name: "NIOCore", package: "swift-nio"),
            ],
            path: "Fuzzing", swiftSettings: settings),
        .target(name: "AllocationMeter", path: "AllocationMeter"),
        .executableTarget(
            name: "starling-fuzz", dependencies: ["Fuzzing", "AllocationMeter"], path: "Runner",
            swiftSettings: settings,
            // The toolchain's own linker: older ones stumble over what the sanitizers emit.
            linkerSettings: [.unsafeFlags(["-sanitize=fuzzer,address", "-use-ld=lld"])]),
    ]
)
