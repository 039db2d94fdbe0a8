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
        name: name, dependencies: dependencies + ["Repository", "Waiting"], exclude: exclude, swiftSettings: settings)
}

/// The targets of one layer. Each is in a subfolder of its name.
func folder(_ path: String, _ targets: [Target]) -> [Target] {
    for target in targets { target.path = "\(path)/\(target.name)" }
    return targets
}

/// A product for servers and commands. The client library does not need its package.
func server(_ name: String, _ package: String) -> Target.Dependency {
    .product(name: name, package: package, condition: .when(traits: ["Server"]))
}

/// A product for encryption. Builds without the trait TLS do not need its package.
func tls(_ name: String, _ package: String) -> Target.Dependency {
    .product(name: name, package: package, condition: .when(traits: ["TLS"]))
}

let deque = Target.Dependency.product(name: "DequeModule", package: "swift-collections")
let heap = Target.Dependency.product(name: "HeapModule", package: "swift-collections")
let argumentParser = server("ArgumentParser", "swift-argument-parser")
let logging = Target.Dependency.product(name: "Logging", package: "swift-log")
let httpTypes = server("HTTPTypes", "swift-http-types")
let nioCore = server("NIOCore", "swift-nio")
let nioPosix = server("NIOPosix", "swift-nio")
let nioHTTP1 = server("NIOHTTP1", "swift-nio")
let nioSSL = tls("NIOSSL", "swift-nio-ssl")
let crypto = tls("Crypto", "swift-crypto")
let cryptoExtras = tls("CryptoExtras", "swift-crypto")
let httpClient = tls("AsyncHTTPClient", "async-http-client")
let hummingbird = server("HummingbirdCore", "hummingbird")

let base = folder(
    "Sources/Base",
    [
        .systemLibrary(name: "CZeroMQ", pkgConfig: "libzmq", providers: [.apt(["libzmq3-dev"])]),
        .systemLibrary(name: "CMemory"),
        .systemLibrary(name: "CEditLine", pkgConfig: "libedit", providers: [.apt(["libedit-dev"])]),
        .systemLibrary(name: "CMD4C", pkgConfig: "md4c", providers: [.apt(["libmd4c-dev"])]),
        .systemLibrary(name: "CQREncode", pkgConfig: "libqrencode", providers: [.apt(["libqrencode-dev"])]),
        .systemLibrary(name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"])]),
        .systemLibrary(name: "CZlib", pkgConfig: "zlib", providers: [.apt(["zlib1g-dev"])]),
        .systemLibrary(name: "CSodium", pkgConfig: "libsodium", providers: [.apt(["libsodium-dev"])]),
        .target(name: "CChecksum"),
        .target(name: "CProcessID"),
        .target(name: "CSandbox"),
        .target(name: "CVips", linkerSettings: [.linkedLibrary("dl")]),
        .target(name: "CCurl", linkerSettings: [.linkedLibrary("dl")]),
        .target(name: "CVersion"),
        .target(name: "CRE2", linkerSettings: [.linkedLibrary("re2")]),
        module("ByteCoding", ["CChecksum"]),
        module("InputFiles", []),
        module("Localization", []),
        module("Timeouts", []),
        module("Semaphores", []),
        module("WebBasics", ["ByteCoding"]),
        module("Sodium", ["CSodium"]),
        module("ZeroMQ", ["CZeroMQ", "WebBasics"]),
        module("Zlib", ["CZlib"]),
        module("SMTP", ["CCurl", "InputFiles", "WebBasics"]),
        module(
            "Certificates",
            [
                "InputFiles", "WebBasics", "ZeroMQ",
                tls("X509", "swift-certificates"),
                tls("SwiftASN1", "swift-asn1"),
                tls("Crypto", "swift-crypto"),
            ]),
        module("OutgoingHTTP", ["InputFiles", "WebBasics", nioCore, nioHTTP1, nioSSL, httpClient]),
    ])

let engine = folder(
    "Sources/Engine",
    [
        module("Raft", ["ByteCoding", deque]),
        module("TupleSpace", ["ByteCoding", "CRE2", deque]),
        module("TupleJSON", ["ByteCoding", "TupleSpace"]),
        module("ClientProtocol", ["ByteCoding", "TupleSpace"]),
        module("WriteAheadLog", ["ByteCoding", "Raft"]),
        module("Replica", ["CVersion", "ByteCoding", "Raft", "TupleSpace", deque, heap]),
        module("Blobs", ["ByteCoding", "Sodium", "Raft", "WriteAheadLog", deque]),
        module("Queues", ["WebBasics", "TupleSpace"]),
        module(
            "StarlingClient",
            [
                "ByteCoding", "InputFiles", "Timeouts", "ZeroMQ", "Raft", "TupleSpace", "ClientProtocol", "Queues",
                logging,
            ]),
        module("ClusterStatus", ["ByteCoding", "ZeroMQ", "Raft", "TupleSpace"]),
        module(
            "PeerTransport",
            [
                "InputFiles", "WebBasics", "ZeroMQ", "Certificates", "Raft",
                deque,
                tls("X509", "swift-certificates"),
                nioCore, nioPosix,
                nioHTTP1,
                server("NIOTLS", "swift-nio"),
                tls("NIOSSL", "swift-nio-ssl"),
                tls("SwiftASN1", "swift-asn1"),
            ]),
        module(
            "Cluster",
            [
                "CProcessID", "ByteCoding", "InputFiles", "Timeouts", "WebBasics", "Sodium", "ZeroMQ", "Certificates",
                "Raft", "TupleSpace",
                "WriteAheadLog", "Replica", "ClientProtocol", "ClusterStatus", "PeerTransport", "Blobs",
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
        module("WebPush", ["OutgoingHTTP", crypto]),
        module("RichText", ["CMD4C", "WebBasics"]),
        module("Federation", ["WebBasics", "Sodium", "TupleSpace", "TupleJSON", "RichText", cryptoExtras]),
        module(
            "Microblog",
            [
                "WebResources", "ByteCoding", "CSQLite", "InputFiles", "Localization", "Timeouts", "Semaphores",
                "Sodium", "Blobs",
                "Pictures",
                "TupleSpace", "TupleJSON", "RichText", "Federation", "SMTP", heap, crypto, cryptoExtras,
            ]),
        module(
            "AccountArchives",
            [
                "InputFiles", "Localization", "WebBasics", "Zlib", "Blobs", "Pictures", "TupleSpace", "TupleJSON",
                "RichText", "Federation",
                "Microblog",
            ]),
    ])

let web = folder(
    "Sources/Web",
    [
        module(
            "HTTPServer",
            [
                "WebResources", "ByteCoding", "InputFiles", "Localization", "WebBasics", "Sodium", "Zlib",
                "Certificates",
                "ClusterStatus", "TupleSpace", "TupleJSON", hummingbird,
                logging,
                tls("NIOSSL", "swift-nio-ssl"),
                nioCore, nioPosix,
                nioHTTP1,
                server("NIOTLS", "swift-nio"),
                server("NIOWebSocket", "swift-nio"),
                server("NIOHTTPTypes", "swift-nio-extras"),
                httpTypes,
                server("ServiceLifecycle", "swift-service-lifecycle"),
            ]),
        module(
            "MicroblogHTTP",
            [
                "InputFiles", "Localization", "WebBasics", "Sodium", "Zlib", "ClusterStatus", "TupleSpace", "TupleJSON",
                "Semaphores", "Blobs", "RichText", "Pictures",
                "Microblog", "HTTPServer", hummingbird, httpTypes, nioCore,
            ]),
        module(
            "TupleAPI",
            [
                "Semaphores", "WebBasics", "Sodium", "ZeroMQ", "Raft", "ClusterStatus", "TupleSpace", "TupleJSON",
                "HTTPServer",
                hummingbird,
                httpTypes, nioCore,
            ]),
        module(
            "WebPages",
            [
                "InputFiles", "Localization", "WebBasics", "Sodium", "ZeroMQ", "Raft", "ClusterStatus", "TupleSpace",
                "TupleJSON",
                "CQREncode", "Queues", "Pictures", "RichText", "Federation", "Microblog", "AccountArchives",
                "HTTPServer",
                "MicroblogHTTP",
                "TupleAPI", "SMTP", hummingbird,
                httpTypes, nioCore, server("Mustache", "swift-mustache"),
            ]),
        module(
            "MastodonAPI",
            [
                "CVersion", "Localization", "WebBasics", "Sodium", "TupleSpace", "TupleJSON", "Blobs", "Pictures",
                "OutgoingHTTP",
                "WebPush", "RichText", "Federation",
                "Microblog",
                "HTTPServer", "MicroblogHTTP", hummingbird, logging, httpTypes, nioCore,
            ]),
        module(
            "FederationHTTP",
            [
                "CVersion", "InputFiles", "Localization", "Timeouts", "WebBasics", "Sodium", "TupleSpace", "TupleJSON",
                "Pictures",
                "OutgoingHTTP",
                "RichText", "Federation", "Microblog", "HTTPServer", "MicroblogHTTP", hummingbird, logging, httpTypes,
                nioCore,
            ]),
        module(
            "LegacyClients",
            [
                "Localization", "Timeouts", "TupleSpace", "TupleJSON", "Microblog", "HTTPServer", hummingbird, logging,
                httpTypes,
                nioCore, nioPosix,
            ]),
        module(
            "LinkPreviews",
            [
                "WebBasics", "Zlib", "OutgoingHTTP", "TupleSpace", "TupleJSON", "RichText", "Federation", "Microblog",
                logging,
            ]),
        module(
            "Gateways",
            [
                "InputFiles", "Certificates", "Raft", "TupleSpace", "TupleJSON", "Queues", "ClusterStatus", "Microblog",
                "HTTPServer", "MicroblogHTTP", "TupleAPI", "WebPages", "MastodonAPI", "Blobs", "Pictures",
                "OutgoingHTTP", "FederationHTTP", "LinkPreviews",
                "LegacyClients", hummingbird, logging, httpTypes,
            ]),
    ])

let verification = folder(
    "Sources/Verification",
    [
        module("ReferenceModel", ["ByteCoding", "TupleSpace"]),
        module(
            "Simulation",
            [
                "ByteCoding", "Raft", "TupleSpace", "ClientProtocol", "WriteAheadLog", "Replica", "Blobs",
                "ReferenceModel", deque,
            ]),
        module("Lab", ["ByteCoding", "Raft", "TupleSpace", "Replica", "Simulation"]),
    ])

let programs: [Target] = [
    program(
        "starling",
        [
            "CVersion", "CEditLine", "CMemory", "ByteCoding", "InputFiles", "Localization", "WebBasics", "Sodium",
            "ZeroMQ",
            "Raft",
            "TupleSpace",
            "ClientProtocol",
            "WriteAheadLog",
            "Replica",
            "Simulation",
            "Lab", "Queues", "StarlingClient", "ClusterStatus", "PeerTransport", "Cluster",
            "Certificates", "TupleJSON", "RichText", "Federation", "Microblog", "AccountArchives", "HTTPServer",
            "TupleAPI",
            "LegacyClients", "Gateways",
            "Blobs", "Pictures", "ObjectStorage", "OutgoingHTTP", "SMTP",
            argumentParser,
            logging,
            nioCore, nioPosix,
            nioHTTP1,
            tls("NIOSSL", "swift-nio-ssl"),
            server("Yams", "Yams"),
        ], path: "Sources/Command"),
    program("tuplespace-benchmark", ["TupleSpace", "ByteCoding"], path: "Sources/Verification/TupleSpaceBenchmark"),
    program(
        "chaos-clients",
        [
            "ByteCoding", "ZeroMQ", "TupleSpace", "Simulation", "StarlingClient",
            argumentParser,
        ], path: "Chaos/Clients"),
    program("first-steps", ["StarlingClient"], path: "Examples/first-steps"),
    module("Recipes", ["StarlingClient", "TupleSpace"], path: "Examples/recipes/Recipes"),
    program(
        "recipes",
        [
            "Recipes", "StarlingClient", "TupleSpace",
            argumentParser,
        ], path: "Examples/recipes/Command"),
]

let baseTests = folder(
    "Tests/Base",
    [
        tests("ByteCodingTests", ["ByteCoding"]),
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
            [
                "TestReceiver", "Certificates", "InputFiles", "ZeroMQ",
                tls("X509", "swift-certificates"),
                tls("SwiftASN1", "swift-asn1"),
                tls("Crypto", "swift-crypto"),
            ]),
        tests("OutgoingHTTPTests", ["TestReceiver", "OutgoingHTTP", "Certificates", "ZeroMQ", "WebBasics"]),
    ])

let engineTests = folder(
    "Tests/Engine",
    [
        tests("RaftTests", ["Raft", "ByteCoding"], exclude: ["Scripts"]),
        tests(
            "TupleSpaceTests",
            ["TestPlan", "TupleSpace", "ByteCoding", "CMemory", "CRE2", "TupleStoreConformance", "ReferenceModel"]),
        tests("TupleJSONTests", ["TupleJSON", "TupleSpace", "ByteCoding"]),
        tests("ClientProtocolTests", ["ClientProtocol", "TupleSpace", "ByteCoding"]),
        tests("WriteAheadLogTests", ["WriteAheadLog", "Simulation", "Raft", "ByteCoding"]),
        tests("ReplicaTests", ["Replica", "Raft", "TupleSpace", "ByteCoding"]),
        tests(
            "PeerTransportTests",
            [
                "PeerTransport", "Certificates", "InputFiles", "Raft", "ZeroMQ", "ByteCoding",
                nioCore, nioPosix,
                tls("NIOSSL", "swift-nio-ssl"),
            ]),
        tests(
            "StarlingClientTests",
            [
                "StarlingClient", "Queues", "ClientProtocol", "Raft", "TupleSpace", "ZeroMQ", "ByteCoding", logging,
                "TupleStoreConformance",
            ]),
        tests(
            "ClusterTests",
            [
                "ClusterStatus", "PeerTransport", "Cluster", "StarlingClient", "ClientProtocol", "TupleSpace",
                "TupleStoreConformance", "Recipes", "ZeroMQ",
                "Replica",
                "WriteAheadLog", "Raft", "ByteCoding", "Sodium", "Blobs",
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
        tests("WebPushTests", ["TestReceiver", "WebPush", "OutgoingHTTP", crypto]),
        tests(
            "AccountArchivesTests",
            ["AccountArchives", "Microblog", "RichText", "Federation", "Localization", "TupleJSON", "WebBasics"]),
        tests(
            "MicroblogTests",
            [
                "WebBasics", "RichText", "Federation", "Microblog", "AccountArchives", "InputFiles", "Localization",
                "Blobs", "ByteCoding",
                "Pictures",
                "TupleJSON", "TupleSpace", "Sodium",
            ]),
        tests(
            "FederationTests",
            [
                "TestPlan", "RichText", "Federation", "Simulation", "Replica", "Raft", "TupleSpace", "TupleJSON",
                "Sodium",
                "ByteCoding",
            ]),
    ])

/// Most of these tests send their requests to a whole gateway, which `TestGateway` starts.
let webTests = folder(
    "Tests/Web",
    [
        tests(
            "HTTPServerTests",
            [
                "TestGateway", "HTTPServer", "MicroblogHTTP", "Gateways", "Microblog", "TupleSpace", "Zlib",
                hummingbird,
                logging, httpTypes, nioCore, nioPosix, server("NIOEmbedded", "swift-nio"),
                server("NIOHTTPTypes", "swift-nio-extras"), "WebBasics",
            ]),
        tests(
            "MicroblogHTTPTests",
            [
                "TestGateway", "MicroblogHTTP", "HTTPServer", "Gateways", "Microblog", "Pictures", "TupleSpace",
                "Sodium",
                "Zlib", hummingbird, httpTypes, nioCore, nioPosix,
            ]),
        tests(
            "TupleAPITests",
            [
                "TestGateway", "TupleAPI", "HTTPServer", "ClusterStatus", "Raft", "TupleSpace", "TupleJSON", "Sodium",
                hummingbird, httpTypes, nioCore, nioPosix,
            ]),
        tests(
            "WebPagesTests",
            [
                "TestGateway", "TestReceiver", "WebPages", "HTTPServer", "MicroblogHTTP", "Gateways", "Microblog",
                "Federation", "Blobs", "ClusterStatus", "TupleSpace", "TupleJSON", "Localization", "SMTP", httpTypes,
                "WebBasics", "Sodium",
            ]),
        tests(
            "MastodonAPITests",
            [
                "TestGateway", "TestReceiver", "MastodonAPI", "HTTPServer", "Gateways", "Microblog", "Federation",
                "TupleSpace", "TupleJSON", "OutgoingHTTP", "ByteCoding", httpTypes, "WebBasics",
            ]),
        tests(
            "FederationHTTPTests",
            [
                "TestGateway", "TestPlan", "TestReceiver", "FederationHTTP", "HTTPServer", "Gateways", "Microblog",
                "Federation",
                "TupleSpace", "TupleJSON", "OutgoingHTTP", "ByteCoding", "Timeouts", "Sodium", "WebBasics",
            ]),
        tests(
            "LegacyClientsTests",
            [
                "TestGateway", "LegacyClients", "HTTPServer", "Gateways", "Microblog", "TupleSpace", "TupleJSON",
                logging,
                nioCore, nioPosix,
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
                "Federation",
                "Raft",
                "TupleSpace", "Certificates", "ZeroMQ", logging, httpTypes,
            ]),
    ])

let verificationTests = folder(
    "Tests/Verification",
    [
        tests("ReferenceModelTests", ["ReferenceModel", "TupleSpace", "ByteCoding"]),
        tests(
            "SimulationTests", ["Simulation", "Blobs", "Replica", "Raft", "TupleSpace", "WriteAheadLog", "ByteCoding"]),
        tests("LabTests", ["Lab", "Raft", "Simulation"]),
        tests("ChaosTests", ["chaos-clients"]),
        tests(
            "FuzzingTests",
            [
                "ByteCoding", "WebBasics", "ZeroMQ", "Raft", "TupleSpace", "ClientProtocol", "WriteAheadLog", "Replica",
                "Simulation", "StarlingClient", "Certificates", "PeerTransport", "Cluster", "TupleJSON", "RichText",
                "Federation",
                "Microblog",
                "LegacyClients", "Blobs", "Pictures", "OutgoingHTTP", "LinkPreviews",
                nioCore,
            ]),
    ])

let otherTests: [Target] = [
    program("client-player", ["StarlingClient", "TupleSpace", "TupleJSON"], path: "Tests/Clients/swift"),
    module("Waiting", [], path: "Tests/Support/Waiting"),
    module("TupleStoreConformance", ["TupleSpace", "Waiting"], path: "Tests/Support/TupleStoreConformance"),
    module("Repository", [], path: "Tests/Support/Repository"),
    module("TestPlan", [], path: "Tests/Support/TestPlan"),
    module(
        "TestReceiver",
        [
            nioCore, nioPosix, nioHTTP1, nioSSL, crypto, tls("X509", "swift-certificates"),
            tls("SwiftASN1", "swift-asn1"),
        ], path: "Tests/Support/TestReceiver"),
    module(
        "TestGateway",
        [
            "Repository", "Waiting", "TestReceiver", "Gateways", "HTTPServer", "FederationHTTP", "Microblog",
            "Federation",
            "ClusterStatus", "Raft", "TupleSpace", "TupleJSON", "OutgoingHTTP", "ByteCoding", "ZeroMQ", logging,
            nioCore,
            nioPosix, "WebBasics",
        ], path: "Tests/Support/TestGateway"),
    program("picture-trial", ["Pictures"], path: "Tests/Support/PictureTrial"),
    .executableTarget(name: "service-filter", path: "Tests/Support/ServiceFilter"),
    tests(
        "CommandTests",
        [
            "TestPlan", "TestReceiver", "starling", "Certificates", "InputFiles", "ClusterStatus", "Cluster",
            "TupleJSON", "Blobs", "Microblog", "WriteAheadLog",
            "HTTPServer", "Gateways", "Raft", "TupleSpace", "WebBasics", logging,
            argumentParser,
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
    traits: [
        .trait(
            name: "Server",
            description:
                "Servers and commands. Without it there is the library StarlingClient, which needs one other package."),
        .trait(
            name: "TLS",
            description:
                "Certificates: servers that speak over HTTP, and pages by https. Most of the time of a first build.",
            enabledTraits: ["Server"]),
        .default(enabledTraits: ["TLS"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", from: "1.8.2"),
        .package(url: "https://github.com/apple/swift-collections", from: "1.6.0"),
        .package(url: "https://github.com/apple/swift-crypto", from: "4.5.2"),
        .package(url: "https://github.com/apple/swift-log", from: "1.16.2"),
        .package(url: "https://github.com/apple/swift-nio", from: "2.101.2"),
        .package(url: "https://github.com/apple/swift-nio-ssl", from: "2.37.6"),
        .package(url: "https://github.com/apple/swift-certificates", from: "1.21.1"),
        .package(url: "https://github.com/apple/swift-asn1", from: "1.7.4"),
        .package(url: "https://github.com/swift-server/async-http-client", from: "1.37.0"),
        .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.28.1", traits: []),
        // Hummingbird's own vocabulary, named because we use it directly.
        .package(url: "https://github.com/apple/swift-http-types", from: "1.0.0"),
        .package(url: "https://github.com/apple/swift-nio-extras", from: "1.0.0"),
        .package(url: "https://github.com/swift-server/swift-service-lifecycle", from: "2.0.0"),
        .package(url: "https://github.com/hummingbird-project/swift-mustache", from: "2.1.1"),
        .package(url: "https://github.com/jpsim/Yams", from: "6.2.2"),
    ],
    targets: [
        base, engine, social, web, verification, programs, baseTests, engineTests, socialTests, webTests,
        verificationTests, otherTests,
    ].flatMap { $0 },
    cxxLanguageStandard: .cxx17
)

// One module's tests, without all others that need the module: see script/try.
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
    need(wanted)
    package.targets.removeAll { !needed.contains($0.name) }
    package.products = []
}
