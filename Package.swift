// swift-tools-version: 6.2
import PackageDescription

let settings: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .treatAllWarnings(as: .error),
]

/// A library target, its dependencies named in the order of ARCHITECTURE.md.
func module(_ name: String, _ dependencies: [Target.Dependency], path: String? = nil) -> Target {
    .target(name: name, dependencies: dependencies, path: path, swiftSettings: settings)
}

func program(_ name: String, _ dependencies: [Target.Dependency], path: String) -> Target {
    .executableTarget(name: name, dependencies: dependencies, path: path, swiftSettings: settings)
}

func tests(_ name: String, _ dependencies: [Target.Dependency], exclude: [String] = []) -> Target {
    .testTarget(
        name: name, dependencies: dependencies + ["Repository", "TestPlan", "Waiting"], exclude: exclude,
        swiftSettings: settings)
}

/// The targets of one layer. Each is in a subfolder of its name.
func folder(_ path: String, _ targets: [Target]) -> [Target] {
    for target in targets { target.path = "\(path)/\(target.name)" }
    return targets
}

let base = folder(
    "Sources/Base",
    [
        .systemLibrary(name: "CZeroMQ", pkgConfig: "libzmq", providers: [.apt(["libzmq3-dev"])]),
        .systemLibrary(name: "CMemory"),
        .systemLibrary(name: "CLibraryVersions"),
        .systemLibrary(name: "CEditLine", pkgConfig: "libedit", providers: [.apt(["libedit-dev"])]),
        .systemLibrary(name: "CMD4C", pkgConfig: "md4c", providers: [.apt(["libmd4c-dev"])]),
        .systemLibrary(name: "CQREncode", pkgConfig: "libqrencode", providers: [.apt(["libqrencode-dev"])]),
        .systemLibrary(name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
        .systemLibrary(name: "CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
        .systemLibrary(name: "CSodium", pkgConfig: "libsodium", providers: [.apt(["libsodium-dev"])]),
        .systemLibrary(name: "CStarlingOpenSSL", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
        .systemLibrary(name: "CStarlingYAML", pkgConfig: "yaml-0.1", providers: [.apt(["libyaml-dev"])]),
        .systemLibrary(name: "CStarlingExpat", pkgConfig: "expat", providers: [.apt(["libexpat1-dev"])]),
        .target(name: "CStarlingSockets", linkerSettings: ["uv", "ssl", "crypto"].map { .linkedLibrary($0) }),
        .target(name: "CChecksum"),
        .target(name: "CDescriptorGuard"),
        .target(name: "CProcessID"),
        .target(name: "CSandbox"),
        .target(name: "CVips", linkerSettings: [.linkedLibrary("dl")]),
        .target(name: "CCurl", linkerSettings: ["dl", "ssl", "crypto"].map { .linkedLibrary($0) }),
        .target(name: "CVersion"),
        .target(name: "CCommit"),
        .target(name: "CRE2", linkerSettings: [.linkedLibrary("re2")]),
        module("ByteCoding", ["CChecksum"]),
        module("StarlingCollections", []),
        module("ServerLogging", ["WebBasics"]),
        module("CommandArguments", []),
        module("HTMLTemplates", []),
        module("YAMLNodes", ["CStarlingYAML"]),
        module("StarlingCrypto", ["CStarlingOpenSSL"]),
        module("StarlingSockets", ["CStarlingSockets"]),
        module("HTTPMessages", []),
        module("InputFiles", []),
        module("Localization", []),
        module("Timeouts", []),
        module("Semaphores", []),
        module("WebBasics", ["ByteCoding"]),
        module("Sodium", ["CSodium"]),
        module("ZeroMQ", ["CZeroMQ", "WebBasics"]),
        module("Zlib", ["CZlib"]),
        module("SMTP", ["CCurl", "InputFiles", "WebBasics"]),
        module("Certificates", ["InputFiles", "WebBasics", "Sodium", "ZeroMQ", "StarlingCrypto"]),
        module("OutgoingHTTP", ["CCurl", "InputFiles", "WebBasics", "ZeroMQ", "StarlingSockets"]),
    ])

let engine = folder(
    "Sources/Engine",
    [
        module("Raft", ["ByteCoding", "StarlingCollections"]),
        module("TupleSpace", ["ByteCoding", "CRE2", "StarlingCollections"]),
        module("TupleJSON", ["ByteCoding", "TupleSpace"]),
        module("ClientProtocol", ["ByteCoding", "TupleSpace"]),
        module("WriteAheadLog", ["ByteCoding", "Raft"]),
        module("Storage", ["CSQLite", "ByteCoding", "WriteAheadLog"]),
        module("TupleFiles", ["ByteCoding", "Raft", "TupleSpace", "WriteAheadLog", "Storage"]),
        module("Replica", ["CVersion", "ByteCoding", "Raft", "TupleSpace", "StarlingCollections"]),
        module("Blobs", ["ByteCoding", "Sodium", "Raft", "WriteAheadLog", "StarlingCollections"]),
        module("Queues", ["WebBasics", "TupleSpace"]),
        module(
            "StarlingClient",
            [
                "ByteCoding", "InputFiles", "Timeouts", "ServerLogging", "ZeroMQ", "Raft", "TupleSpace",
                "ClientProtocol", "Queues",
            ]),
        module("ClusterStatus", ["ByteCoding", "ZeroMQ", "Raft", "TupleSpace"]),
        module(
            "PeerTransport",
            [
                "InputFiles", "WebBasics", "ZeroMQ", "Certificates", "Raft", "StarlingCollections", "StarlingCrypto",
                "StarlingSockets",
            ]),
        module(
            "Cluster",
            [
                "CProcessID", "ByteCoding", "InputFiles", "Timeouts", "WebBasics", "Sodium", "ZeroMQ", "Certificates",
                "Raft", "TupleSpace", "WriteAheadLog", "Replica", "ClientProtocol", "ClusterStatus", "PeerTransport",
                "Blobs", "Storage", "TupleFiles", "Semaphores",
            ]),
        module("ObjectStorage", ["InputFiles", "WebBasics", "Sodium", "WriteAheadLog", "Blobs", "OutgoingHTTP"]),
    ])

let social = folder(
    "Sources/Social",
    [
        .target(
            name: "WebResources",
            exclude: [
                "Assets", "Languages", "Sample", "Templates", "Viewer", "common-passwords.txt", "openapi.json",
                "sample-people.json", "sample-posts.json",
            ]),
        module("Pictures", ["CSandbox", "CVips", "InputFiles", "Semaphores", "Zlib"]),
        module("WebPush", ["Sodium", "OutgoingHTTP", "StarlingCrypto"]),
        module("RichText", ["CMD4C", "WebBasics"]),
        module("Federation", ["WebBasics", "Sodium", "TupleSpace", "TupleJSON", "RichText", "StarlingCrypto"]),
        module(
            "Microblog",
            [
                "WebResources", "ByteCoding", "WriteAheadLog", "Storage", "InputFiles", "Localization", "Timeouts",
                "Semaphores",
                "WebBasics", "Sodium", "Blobs", "Pictures", "TupleSpace", "TupleJSON", "RichText", "Federation", "SMTP",
                "StarlingCollections", "StarlingCrypto",
            ]),
        module(
            "AccountArchives",
            [
                "InputFiles", "Localization", "WebBasics", "Zlib", "Blobs", "Pictures", "TupleSpace", "TupleJSON",
                "RichText", "Federation", "Microblog",
            ]),
    ])

let web = folder(
    "Sources/Web",
    [
        module(
            "HTTPServer",
            [
                "WebResources", "ByteCoding", "InputFiles", "Localization", "WebBasics", "Sodium", "Zlib",
                "Certificates", "ClusterStatus", "TupleSpace", "TupleJSON", "HTTPMessages", "ServerLogging",
                "StarlingSockets", "StarlingCollections", "StarlingCrypto",
            ]),
        module(
            "MicroblogHTTP",
            [
                "InputFiles", "Localization", "WebBasics", "Sodium", "Zlib", "ClusterStatus", "TupleSpace", "TupleJSON",
                "Semaphores", "Blobs", "RichText", "Pictures", "Microblog", "HTTPServer", "HTTPMessages",
                "StarlingCollections",
            ]),
        module(
            "TupleAPI",
            [
                "Semaphores", "WebBasics", "Sodium", "ZeroMQ", "Raft", "ClusterStatus", "TupleSpace", "TupleJSON",
                "HTTPServer", "HTTPMessages",
            ]),
        module(
            "WebPages",
            [
                "InputFiles", "Localization", "WebBasics", "Sodium", "ZeroMQ", "Raft", "ClusterStatus", "TupleSpace",
                "TupleJSON", "CQREncode", "Queues", "Pictures", "RichText", "Federation", "Microblog",
                "AccountArchives", "HTTPServer", "MicroblogHTTP", "TupleAPI", "SMTP", "HTTPMessages", "HTMLTemplates",
                "StarlingCollections",
            ]),
        module(
            "MastodonAPI",
            [
                "CVersion", "Localization", "WebBasics", "Sodium", "TupleSpace", "TupleJSON", "Blobs", "Pictures",
                "OutgoingHTTP", "WebPush", "RichText", "Federation", "Microblog", "HTTPServer", "MicroblogHTTP",
                "HTTPMessages", "ServerLogging", "StarlingCollections",
            ]),
        module(
            "FederationHTTP",
            [
                "CVersion", "InputFiles", "Localization", "Timeouts", "WebBasics", "Sodium", "TupleSpace", "TupleJSON",
                "Pictures", "OutgoingHTTP", "RichText", "Federation", "Microblog", "HTTPServer", "MicroblogHTTP",
                "HTTPMessages", "ServerLogging", "StarlingCollections",
            ]),
        module(
            "LegacyClients",
            [
                "Localization", "Timeouts", "TupleSpace", "TupleJSON", "Microblog", "HTTPServer", "HTTPMessages",
                "ServerLogging", "StarlingSockets", "CStarlingExpat",
            ]),
        module(
            "LinkPreviews",
            [
                "WebBasics", "Zlib", "OutgoingHTTP", "TupleSpace", "TupleJSON", "RichText", "Federation", "Microblog",
                "ServerLogging", "StarlingCollections",
            ]),
        module(
            "Gateways",
            [
                "InputFiles", "Certificates", "Raft", "TupleSpace", "TupleJSON", "Queues", "ClusterStatus", "Microblog",
                "HTTPServer", "MicroblogHTTP", "TupleAPI", "WebPages", "MastodonAPI", "Blobs", "Pictures",
                "OutgoingHTTP", "FederationHTTP", "LinkPreviews", "LegacyClients", "HTTPMessages", "ServerLogging",
                "StarlingSockets",
            ]),
    ])

let verification = folder(
    "Sources/Verification",
    [
        module("ReferenceModel", ["ByteCoding", "TupleSpace"]),
        module(
            "Simulation",
            [
                "ByteCoding", "Raft", "TupleSpace", "ClientProtocol", "WriteAheadLog", "Replica", "Blobs", "TupleFiles",
                "ReferenceModel", "StarlingCollections",
            ]),
        module("Lab", ["ByteCoding", "Raft", "TupleSpace", "Replica", "Simulation"]),
    ])

let programs: [Target] = [
    program(
        "starling",
        [
            "CCommit", "CDescriptorGuard",
            "CVersion", "CEditLine", "CMemory", "ByteCoding", "InputFiles", "Localization", "WebBasics", "Sodium",
            "ZeroMQ", "Raft", "TupleSpace", "ClientProtocol", "WriteAheadLog", "Replica", "Simulation", "Lab", "Queues",
            "StarlingClient", "ClusterStatus", "PeerTransport", "Cluster", "Certificates", "TupleJSON", "RichText",
            "TupleFiles",
            "Federation", "Microblog", "AccountArchives", "HTTPServer", "TupleAPI", "LegacyClients", "Gateways",
            "Blobs", "Pictures", "ObjectStorage", "OutgoingHTTP", "SMTP", "CommandArguments", "ServerLogging",
            "StarlingSockets", "YAMLNodes", "CLibraryVersions",
        ], path: "Sources/Command"),
    program("tuplespace-benchmark", ["TupleSpace", "ByteCoding"], path: "Sources/Verification/TupleSpaceBenchmark"),
    program(
        "chaos-clients", ["ByteCoding", "ZeroMQ", "TupleSpace", "Simulation", "StarlingClient", "CommandArguments"],
        path: "Chaos/Clients"),
    program("first-steps", ["StarlingClient"], path: "Examples/first-steps"),
    module("Recipes", ["StarlingClient", "TupleSpace"], path: "Examples/recipes/Recipes"),
    program(
        "recipes", ["Recipes", "StarlingClient", "TupleSpace", "CommandArguments"], path: "Examples/recipes/Command"),
]

let baseTests = folder(
    "Tests/Base",
    [
        tests("ByteCodingTests", ["ByteCoding"]),
        tests("StarlingCollectionsTests", ["StarlingCollections", "ByteCoding"]),
        tests("ServerLoggingTests", ["ServerLogging"]),
        tests("CommandArgumentsTests", ["CommandArguments"]),
        tests("HTMLTemplatesTests", ["HTMLTemplates", "ByteCoding"]),
        tests("YAMLNodesTests", ["YAMLNodes"]),
        tests("StarlingCryptoTests", ["StarlingCrypto", "CStarlingOpenSSL", "ByteCoding"]),
        tests("StarlingSocketsTests", ["StarlingSockets", "StarlingCrypto", "ByteCoding", "CDescriptorGuard"]),
        tests("HTTPMessagesTests", ["HTTPMessages"]),
        tests("InputFilesTests", ["InputFiles"]),
        tests("LocalizationTests", ["Localization"]),
        tests("TimeoutsTests", ["Timeouts"]),
        tests("SemaphoresTests", ["Semaphores"]),
        tests("WebBasicsTests", ["WebBasics"]),
        tests("SodiumTests", ["Sodium"]),
        tests("ZeroMQTests", ["ZeroMQ"]),
        tests("ZlibTests", ["Zlib"]),
        tests(
            "CertificatesTests",
            ["TestReceiver", "Certificates", "InputFiles", "ZeroMQ", "StarlingCrypto"]),
        tests(
            "OutgoingHTTPTests",
            [
                "TestReceiver", "OutgoingHTTP", "Certificates", "ZeroMQ", "WebBasics", "CCurl", "CMemory",
                "CDescriptorGuard", "InputFiles", "SMTP", "StarlingSockets",
            ]),
    ])

let engineTests = folder(
    "Tests/Engine",
    [
        tests("RaftTests", ["Raft", "ByteCoding"], exclude: ["Scripts"]),
        tests(
            "TupleSpaceTests",
            ["TupleSpace", "ByteCoding", "CMemory", "CRE2", "TupleStoreConformance", "ReferenceModel"]),
        tests("TupleJSONTests", ["TupleJSON", "TupleSpace", "ByteCoding"]),
        tests("ClientProtocolTests", ["ClientProtocol", "TupleSpace", "ByteCoding"]),
        tests("WriteAheadLogTests", ["WriteAheadLog", "Simulation", "Raft", "ByteCoding"]),
        tests("StorageTests", ["Storage", "WriteAheadLog", "Simulation", "ByteCoding"]),
        tests(
            "TupleFilesTests",
            ["TupleFiles", "TupleSpace", "WriteAheadLog", "Storage", "Raft", "Simulation", "ByteCoding"]),
        tests("ReplicaTests", ["Replica", "Raft", "TupleSpace", "ByteCoding"]),
        tests(
            "PeerTransportTests",
            ["PeerTransport", "Certificates", "InputFiles", "Raft", "ZeroMQ", "ByteCoding", "StarlingSockets"]),
        tests(
            "StarlingClientTests",
            [
                "StarlingClient", "Queues", "ClientProtocol", "Raft", "TupleSpace", "ZeroMQ", "ByteCoding",
                "TupleStoreConformance",
            ]),
        tests(
            "ClusterTests",
            [
                "ClusterStatus", "PeerTransport", "Cluster", "StarlingClient", "ClientProtocol", "TupleSpace",
                "TupleStoreConformance", "Recipes", "ZeroMQ", "Replica", "WriteAheadLog", "Raft", "ByteCoding",
                "Sodium", "Blobs",
            ]),
        tests("BlobsTests", ["Blobs", "Raft", "WriteAheadLog", "Simulation", "ByteCoding", "Sodium"]),
        tests("QueuesTests", ["Queues"]),
        tests("ClusterStatusTests", ["ClusterStatus", "Raft"]),
        tests(
            "ObjectStorageTests", ["TestReceiver", "ObjectStorage", "OutgoingHTTP", "Blobs"],
            exclude: ["object_store.py"]),
    ])

let socialTests = folder(
    "Tests/Social",
    [
        tests(
            "PicturesTests", ["picture-trial", "service-filter", "Pictures", "InputFiles", "ByteCoding", "Zlib"],
            exclude: ["Samples"]),
        tests("RichTextTests", ["RichText", "ByteCoding"]),
        tests("WebPushTests", ["TestReceiver", "WebPush", "OutgoingHTTP", "StarlingCrypto"]),
        tests(
            "AccountArchivesTests",
            ["AccountArchives", "Microblog", "RichText", "Federation", "Localization", "TupleJSON", "WebBasics"]),
        tests(
            "MicroblogTests",
            [
                "WebBasics", "RichText", "Federation", "Microblog", "AccountArchives", "InputFiles", "Localization",
                "Blobs", "ByteCoding", "Pictures", "TupleJSON", "TupleSpace", "Sodium", "StarlingCrypto",
                "WriteAheadLog", "Storage", "Simulation", "TestKeys", "StarlingCollections", "Semaphores",
            ]),
        tests(
            "FederationTests",
            [
                "RichText", "Federation", "Simulation", "Replica", "Raft", "TupleSpace", "TupleJSON",
                "Sodium", "ByteCoding", "StarlingCrypto",
            ]),
    ])

/// Most of these tests send their requests to a whole gateway, which `TestGateway` starts.
let webTests = folder(
    "Tests/Web",
    [
        tests("ConnectionRulesTests", ["HTTPServer", "HTTPMessages", "StarlingSockets", "ByteCoding"]),
        tests(
            "HTTPConnectionTests",
            ["HTTPServer", "HTTPMessages", "ServerLogging", "StarlingCrypto", "StarlingSockets"]),
        tests(
            "HTTPServerTests",
            [
                "TestGateway", "HTTPServer", "MicroblogHTTP", "Gateways", "Microblog", "TupleSpace", "Zlib",
                "HTTPMessages", "ServerLogging", "StarlingSockets", "WebBasics", "CMemory",
            ]),
        tests(
            "MicroblogHTTPTests",
            [
                "TestGateway", "MicroblogHTTP", "HTTPServer", "Gateways", "Microblog", "Pictures", "TupleSpace",
                "Sodium", "Zlib", "HTTPMessages", "StarlingSockets",
            ]),
        tests(
            "TupleAPITests",
            [
                "TestGateway", "TupleAPI", "HTTPServer", "ClusterStatus", "Raft", "TupleSpace", "TupleJSON", "Sodium",
                "HTTPMessages", "StarlingSockets",
            ]),
        tests(
            "WebPagesTests",
            [
                "TestGateway", "TestReceiver", "WebPages", "HTTPServer", "MicroblogHTTP", "Gateways", "Microblog",
                "Federation", "Blobs", "ClusterStatus", "TupleSpace", "TupleJSON", "Localization", "SMTP",
                "HTTPMessages", "WebBasics", "Sodium",
            ]),
        tests(
            "MastodonAPITests",
            [
                "TestGateway", "TestReceiver", "MastodonAPI", "HTTPServer", "Gateways", "Microblog", "Federation",
                "TupleSpace", "TupleJSON", "OutgoingHTTP", "ByteCoding", "HTTPMessages", "WebBasics", "WebPush",
                "ZeroMQ",
            ]),
        tests(
            "FederationHTTPTests",
            [
                "TestGateway", "TestReceiver", "FederationHTTP", "HTTPServer", "Gateways", "Microblog",
                "Federation", "TupleSpace", "TupleJSON", "OutgoingHTTP", "ByteCoding", "Timeouts", "Sodium",
                "WebBasics", "Pictures", "InputFiles",
            ]),
        tests(
            "LegacyClientsTests",
            [
                "TestGateway", "LegacyClients", "HTTPServer", "Gateways", "Microblog", "TupleSpace", "TupleJSON",
                "ServerLogging", "StarlingSockets",
            ], exclude: ["calls.py"]),
        tests(
            "LinkPreviewsTests",
            [
                "TestGateway", "TestReceiver", "LinkPreviews", "Gateways", "Microblog", "TupleSpace", "OutgoingHTTP",
                "ByteCoding", "Zlib",
            ]),
        tests(
            "GatewaysTests",
            [
                "TestGateway", "TestReceiver", "Gateways", "HTTPServer", "Microblog", "Pictures", "ClusterStatus",
                "Federation", "Raft", "TupleSpace", "Certificates", "ZeroMQ", "ServerLogging", "HTTPMessages",
                "WebBasics",
            ]),
    ])

let fuzzedModules: [Target.Dependency] = [
    "ByteCoding", "WebBasics", "ZeroMQ", "Raft", "TupleSpace", "ClientProtocol", "WriteAheadLog", "Replica",
    "Simulation", "StarlingClient", "Certificates", "PeerTransport", "Cluster", "TupleJSON", "RichText", "Federation",
    "Microblog", "LegacyClients", "Blobs", "Pictures", "OutgoingHTTP", "LinkPreviews", "StarlingCrypto",
    "StarlingSockets", "CStarlingSockets", "HTTPMessages", "HTTPServer", "YAMLNodes",
]

let verificationTests = folder(
    "Tests/Verification",
    [
        tests("ReferenceModelTests", ["ReferenceModel", "TupleSpace", "ByteCoding"]),
        tests(
            "SimulationTests", ["Simulation", "Blobs", "Replica", "Raft", "TupleSpace", "WriteAheadLog", "ByteCoding"]),
        tests("LabTests", ["Lab", "Raft", "Simulation"]),
        tests("ChaosTests", ["chaos-clients"]),
        tests("SanitizerTests", ["CStarlingSockets"]),
        tests("FuzzingTests", fuzzedModules),
    ])

let otherTests: [Target] = [
    program("client-player", ["StarlingClient", "TupleSpace", "TupleJSON"], path: "Tests/Clients/swift"),
    module("Waiting", [], path: "Tests/Support/Waiting"),
    module("TupleStoreConformance", ["TupleSpace", "Waiting"], path: "Tests/Support/TupleStoreConformance"),
    module("Repository", [], path: "Tests/Support/Repository"),
    module("TestKeys", ["Federation"], path: "Tests/Support/TestKeys"),
    module("TestPlan", [], path: "Tests/Support/TestPlan"),
    .target(
        name: "CTestTLS", path: "Tests/Support/CTestTLS", linkerSettings: ["ssl", "crypto"].map { .linkedLibrary($0) }),
    module("TestReceiver", ["CTestTLS", "Sodium", "StarlingCrypto"], path: "Tests/Support/TestReceiver"),
    module(
        "TestGateway",
        [
            "Repository", "Waiting", "TestKeys", "TestReceiver", "Gateways", "HTTPServer", "FederationHTTP",
            "Microblog",
            "Federation", "ClusterStatus", "Raft", "TupleSpace", "TupleJSON", "OutgoingHTTP", "ByteCoding", "ZeroMQ",
            "ServerLogging", "StarlingSockets", "WebBasics",
        ], path: "Tests/Support/TestGateway"),
    program("picture-trial", ["Pictures"], path: "Tests/Support/PictureTrial"),
    .executableTarget(name: "service-filter", path: "Tests/Support/ServiceFilter"),
    tests(
        "CommandTests",
        [
            "TestReceiver", "starling", "Certificates", "InputFiles", "ClusterStatus", "Cluster",
            "TupleJSON", "Blobs", "Microblog", "WriteAheadLog", "HTTPServer", "Gateways", "Raft", "TupleSpace",
            "WebBasics", "ServerLogging", "CommandArguments", "OutgoingHTTP", "StarlingSockets",
        ],
        exclude: [
            "Admin/mail_server.py", "Adaptor/conversation.py", "Adaptor/first_design.py", "Adaptor/last_version.py",
            "Microblog/conversation.py", "Microblog/mastodon_arrangements.py", "Microblog/mastodon_daily.py",
            "Microblog/mastodon_functions.py", "Microblog/mastodon_py.py", "Microblog/people.py",
            "Microblog/streams.py", "Microblog/support.py", "Microblog/toot_cli.py", "Browser/journey.py",
            "Browser/browsing.py", "Browser/outages.py", "Browser/second_factors.py", "Browser/club.py",
            "Browser/people.py", "Browser/composing.py", "Browser/place.py", "Browser/reading.py", "Browser/viewer.py",
            "Federation/peer.py",
            "Federation/being_followed.py",
            "Federation/following.py", "Federation/moving.py",
        ]),
]

let package = Package(
    name: "starling",
    products: [
        .executable(name: "starling", targets: ["starling"]),
        .library(name: "StarlingClient", targets: ["StarlingClient"]),
    ],
    // The traits change nothing. SwiftPM refuses an application that names a trait, or none, unless the package declares them.
    traits: [
        .trait(name: "Server", description: "Has no effect. Applications for release 0.2.0 may name it."),
        .trait(name: "TLS", description: "Has no effect. Applications for release 0.2.0 may name it."),
    ],
    targets: [
        base, engine, social, web, verification, programs, baseTests, engineTests, socialTests, webTests,
        verificationTests, otherTests,
    ].flatMap { $0 },
    cxxLanguageStandard: .cxx17
)

// The fuzzer links only with libFuzzer, so it exists only for script/fuzz. It shares its targets with FuzzingTests.
if Context.environment["STARLING_TESTS"] == "starling-fuzz" {
    package.targets += [
        module("Fuzzing", fuzzedModules, path: "Tests/Verification/FuzzingTests/Targets"),
        .target(name: "AllocationMeter", path: "Fuzz/AllocationMeter"),
        program("starling-fuzz", ["Fuzzing", "AllocationMeter"], path: "Fuzz/Runner"),
    ]
    // The targets use little of this module, and optimising it would take minutes.
    package.targets.first { $0.name == "Microblog" }?.swiftSettings = settings + [.unsafeFlags(["-Onone"])]
}

// STARLING_TESTS limits the package to some targets and their dependencies. Commas separate the names. See script/try.
if let wanted = Context.environment["STARLING_TESTS"] {
    var needed: Set<String> = []
    func need(_ name: String) {
        guard needed.insert(name).inserted, let target = package.targets.first(where: { $0.name == name }) else {
            return
        }
        for dependency in target.dependencies {
            switch dependency {
            case .byNameItem(let name, _), .targetItem(let name, _): need(name)
            default: continue
            }
        }
    }
    for name in wanted.split(separator: ",") { need(String(name)) }
    package.targets.removeAll { !needed.contains($0.name) }
    package.products = []
}
