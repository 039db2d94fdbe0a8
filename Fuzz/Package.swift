// swift-tools-version: 6.2
// The fuzzers: a package of its own, because everything in it is compiled for libFuzzer and AddressSanitizer. script/fuzz
// builds and runs it. It compiles the modules that read foreign bytes, from the same sources as the project, and no others:
// of the gateways only the files that parse, so that no HTTP routes have to be built.
import Foundation
import PackageDescription

let settings: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .treatAllWarnings(as: .error),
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

let package = Package(
    name: "starling-fuzz",
    targets: [
        .systemLibrary(
            name: "CZeroMQ", path: "Sources/Base/CZeroMQ", pkgConfig: "libzmq", providers: [.apt(["libzmq3-dev"])]),
        .systemLibrary(
            name: "CSodium", path: "Sources/Base/CSodium", pkgConfig: "libsodium", providers: [.apt(["libsodium-dev"])]),
        .systemLibrary(
            name: "CSQLite", path: "Sources/Base/CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
        .systemLibrary(
            name: "CZlib", path: "Sources/Base/CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
        .systemLibrary(
            name: "CMD4C", path: "Sources/Base/CMD4C", pkgConfig: "md4c", providers: [.apt(["libmd4c-dev"])]),
        .systemLibrary(
            name: "CStarlingOpenSSL", path: "Sources/Base/CStarlingOpenSSL", pkgConfig: "libcrypto",
            providers: [.apt(["libssl-dev"])]),
        .target(
            name: "CStarlingSockets", path: "Sources/Base/CStarlingSockets",
            linkerSettings: ["uv", "ssl", "crypto"].map { .linkedLibrary($0) }),
        .target(name: "CProcessID", path: "Sources/Base/CProcessID"),
        .target(name: "CChecksum", path: "Sources/Base/CChecksum"),
        .target(name: "CSandbox", path: "Sources/Base/CSandbox"),
        .target(name: "CVersion", path: "Sources/Base/CVersion"),
        .target(name: "CVips", path: "Sources/Base/CVips", linkerSettings: [.linkedLibrary("dl")]),
        .target(
            name: "CCurl", path: "Sources/Base/CCurl",
            linkerSettings: ["dl", "ssl", "crypto"].map { .linkedLibrary($0) }),
        .target(name: "CRE2", path: "Sources/Base/CRE2", linkerSettings: [.linkedLibrary("re2")]),
        .target(
            name: "WebResources", path: "Sources/Social/WebResources",
            exclude: [
                "Assets", "Languages", "Sample", "Templates", "Viewer", "common-passwords.txt", "openapi.json",
                "sample-people.json", "sample-posts.json",
            ]),
        module("ByteCoding", ["CChecksum"]),
        module("StarlingCollections", []),
        module("ServerLogging", ["WebBasics"]),
        module("StarlingCrypto", ["CStarlingOpenSSL"]),
        module("StarlingSockets", ["CStarlingSockets"]),
        module("InputFiles", []),
        module("Semaphores", []),
        module("Localization", []),
        module("Timeouts", []),
        module("WebBasics", ["ByteCoding"]),
        module("Sodium", ["CSodium"]),
        module("Zlib", ["CZlib"]),
        module("Certificates", ["InputFiles", "WebBasics", "Sodium", "ZeroMQ", "StarlingCrypto"]),
        module("ZeroMQ", ["CZeroMQ", "WebBasics"]),
        module("Raft", ["ByteCoding", "StarlingCollections"]),
        module("TupleSpace", ["ByteCoding", "CRE2", "StarlingCollections"]),
        module("ClientProtocol", ["ByteCoding", "TupleSpace"]),
        module("WriteAheadLog", ["ByteCoding", "Raft"]),
        module("Replica", ["CVersion", "ByteCoding", "Raft", "TupleSpace", "StarlingCollections"]),
        module("Blobs", ["ByteCoding", "Sodium", "Raft", "WriteAheadLog", "StarlingCollections"]),
        module("SMTP", ["CCurl", "InputFiles", "WebBasics"]),
        module("Pictures", ["CSandbox", "CVips", "InputFiles", "Semaphores", "Zlib"]),
        module("ReferenceModel", ["ByteCoding", "TupleSpace"]),
        module(
            "Simulation",
            [
                "ByteCoding", "Raft", "TupleSpace", "ClientProtocol", "WriteAheadLog", "Replica", "Blobs",
                "ReferenceModel", "StarlingCollections",
            ]),
        module("Queues", ["WebBasics", "TupleSpace"]),
        module(
            "StarlingClient",
            [
                "ByteCoding", "InputFiles", "Timeouts", "ZeroMQ", "Raft", "TupleSpace", "ClientProtocol", "Queues",
                "ServerLogging",
            ]),
        module("ClusterStatus", ["ByteCoding", "ZeroMQ", "Raft", "TupleSpace"]),
        module(
            "PeerTransport",
            [
                "InputFiles", "WebBasics", "ZeroMQ", "Certificates", "Raft",
                "StarlingCollections", "StarlingCrypto", "StarlingSockets",
            ]),
        module(
            "Cluster",
            [
                "CProcessID", "ByteCoding", "InputFiles", "Timeouts", "WebBasics", "Sodium", "ZeroMQ", "Certificates",
                "Raft", "TupleSpace", "WriteAheadLog", "Replica", "ClientProtocol", "ClusterStatus", "PeerTransport",
                "Blobs",
            ]),
        module("TupleJSON", ["ByteCoding", "TupleSpace"]),
        module("RichText", ["CMD4C", "WebBasics"]),
        module(
            "Federation",
            [
                "WebBasics", "Sodium", "TupleSpace", "TupleJSON", "RichText",
                "StarlingCrypto",
            ]),
        module(
            "Microblog",
            [
                "WebResources", "ByteCoding", "CSQLite", "InputFiles", "Localization", "Timeouts", "Sodium", "Blobs",
                "Pictures",
                "TupleSpace", "TupleJSON", "RichText", "Federation", "SMTP", "Semaphores", "StarlingCollections",
                "StarlingCrypto",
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
                "StarlingCrypto",
            ],
            path: "Fuzzing", swiftSettings: settings),
        .target(name: "AllocationMeter", path: "AllocationMeter"),
        .executableTarget(
            name: "starling-fuzz", dependencies: ["Fuzzing", "AllocationMeter"], path: "Runner",
            swiftSettings: settings,
            // The toolchain's own linker: older ones stumble over what the sanitizers emit.
            linkerSettings: [.unsafeFlags(["-sanitize=fuzzer,address", "-use-ld=lld"])]),
    ],
    cxxLanguageStandard: .cxx17
)
