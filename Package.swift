// swift-tools-version: 6.2
import PackageDescription

// The layers, lowest first. Each module names the modules that it is built on, which come before it. It may import
// those, and all that they are built on. script/lint compares the lists with the code.

/// C libraries, their wrappers, and basics that know nothing of tuples or posts.
let base = folder(
    "Sources/Base",
    system("CZeroMQ", pkgConfig: "libzmq", apt: "libzmq3-dev"),
    system("CMemory"),
    system("CLibraryVersions"),
    system("CEditLine", pkgConfig: "libedit", apt: "libedit-dev"),
    system("CMD4C", pkgConfig: "md4c", apt: "libmd4c-dev"),
    system("CQREncode", pkgConfig: "libqrencode", apt: "libqrencode-dev"),
    system("CSQLite", pkgConfig: "sqlite3", apt: "libsqlite3-dev"),
    system("CZlib", pkgConfig: "zlib", apt: "zlib1g-dev"),
    system("CSodium", pkgConfig: "libsodium", apt: "libsodium-dev"),
    system("CStarlingOpenSSL", pkgConfig: "libcrypto", apt: "libssl-dev"),
    system("CStarlingYAML", pkgConfig: "yaml-0.1", apt: "libyaml-dev"),
    system("CStarlingDeflate", pkgConfig: "libisal", apt: "libisal-dev"),
    system("CStarlingExpat", pkgConfig: "expat", apt: "libexpat1-dev"),
    cModule("CStarlingSockets", links: "uv", "ssl", "crypto"),
    cModule("CChecksum"),
    cModule("CDescriptorGuard"),
    cModule("CZeroMQGuard"),
    cModule("CProcessID"),
    cModule("CSandbox"),
    cModule("CVips", links: "dl"),
    cModule("CCurl", links: "dl", "ssl", "crypto"),
    cModule("CVersion"),
    cModule("CCommit"),
    cModule("CRE2", links: "re2"),
    module("ByteCoding", on: "CChecksum"),
    module("StarlingCollections"),
    module("WebBasics", on: "ByteCoding"),
    module("ServerLogging", on: "WebBasics"),
    module("ZoneInfo", on: "WebBasics"),
    module("PluralNouns"),
    module("CommandArguments"),
    module("HTMLTemplates"),
    module("YAMLNodes", on: "CStarlingYAML"),
    module("StarlingCrypto", on: "CStarlingOpenSSL"),
    module("StarlingSockets", on: "CStarlingSockets"),
    module("HTTPMessages"),
    module("StarlingThreads"),
    module("InputFiles", on: "StarlingThreads"),
    module("Localization"),
    module("Timeouts"),
    module("Semaphores"),
    module("Sodium", on: "CSodium"),
    module("ZeroMQ", on: "CZeroMQ", "StarlingThreads", "WebBasics"),
    module("Zlib", on: "CStarlingDeflate", "CZlib"),
    module("Base64Coding"),
    module("HexCoding"),
    module("Certificates", on: "Base64Coding", "HexCoding", "InputFiles", "Sodium", "StarlingCrypto", "ZeroMQ"),
    module("OutgoingHTTP", on: "CCurl", "InputFiles", "WebBasics"),
    module("SMTP", on: "OutgoingHTTP", "Timeouts"),
    module("StarlingClocks"),
    module("FileSystems")
)

/// The replicated tuplespace: Raft, the log, the server and the Swift client.
let engine = folder(
    "Sources/Engine",
    module("Raft", on: "ByteCoding", "HexCoding", "StarlingClocks", "StarlingCollections", exclude: "README.md"),
    module("TupleSpace", on: "ByteCoding", "CRE2", "StarlingCollections", exclude: "README.md"),
    module("TupleJSON", on: "Base64Coding", "HexCoding", "TupleSpace"),
    module("ClientProtocol", on: "TupleSpace"),
    module("WriteAheadLog", on: "FileSystems", "PluralNouns", "Raft", exclude: "README.md"),
    module("Storage", on: "ByteCoding", "CSQLite", "FileSystems", exclude: "README.md"),
    module("TupleFiles", on: "Storage", "TupleSpace", "WriteAheadLog"),
    module("Replica", on: "CVersion", "Raft", "TupleSpace", exclude: "README.md"),
    module("Blobs", on: "FileSystems", "Raft", "Sodium", exclude: "README.md"),
    module("Queues", on: "TupleSpace", "ZoneInfo", exclude: "README.md"),
    module(
        "StarlingClient", on: "ClientProtocol", "InputFiles", "Queues", "Raft", "ServerLogging", "Timeouts", "ZeroMQ"),
    module("ClusterStatus", on: "Localization", "PluralNouns", "Raft", "TupleSpace", "ZeroMQ"),
    module("PeerTransport", on: "Certificates", "Raft", "StarlingSockets"),
    module(
        "Cluster", on: "Blobs", "ClientProtocol", "ClusterStatus", "PeerTransport", "Queues", "Replica", "Semaphores",
        "Timeouts", "TupleFiles", needs: "CProcessID", exclude: "README.md"),
    module("ObjectStorage", on: "Base64Coding", "Blobs", "OutgoingHTTP", "StarlingCrypto")
)

/// The microblog: accounts, posts, pictures and federation.
let social = folder(
    "Sources/Social",
    cModule(
        "WebResources", exclude: "Assets", "Languages", "Sample", "Templates", "Viewer", "common-passwords.txt",
        "openapi.json", "sample-groups.json", "sample-people.json", "sample-posts.json"),
    module("Pictures", on: "CSandbox", "CVips", "InputFiles", "Semaphores", "Zlib"),
    module("WebPush", on: "Base64Coding", "OutgoingHTTP", "Sodium", "StarlingCrypto"),
    module("OpenIDConnect", on: "OutgoingHTTP", "Sodium", "StarlingCrypto", "TupleJSON"),
    module("BlogText", on: "Localization", "TupleJSON", "WebBasics", "WebResources", exclude: "README.md"),
    module("RichText", on: "BlogText", "CMD4C", "HTMLTemplates", exclude: "README.md"),
    module("RecordCoding", on: "TupleSpace"),
    module("Federation", on: "RecordCoding", "RichText", "Sodium", "StarlingCrypto", exclude: "README.md"),
    module(
        "BlogModel", on: "Blobs", "Federation", "OpenIDConnect", "Pictures", "SMTP", "ZoneInfo", exclude: "README.md"),
    module("IndexRuntime", on: "BlogModel", "Storage", exclude: "README.md"),
    module("BlogIndexing", on: "IndexRuntime", "PluralNouns", exclude: "README.md"),
    module("BlogStore", on: "BlogIndexing", exclude: "README.md"),
    module("BlogJobs", on: "BlogStore", exclude: "README.md"),
    module("BlogMedia", on: "BlogJobs", exclude: "README.md"),
    module("BlogSignIn", on: "BlogStore", exclude: "README.md"),
    module("BlogTimelines", on: "BlogStore", exclude: "README.md"),
    module("BlogActions", on: "BlogMedia", "BlogSignIn", "BlogTimelines", exclude: "README.md"),
    module("BlogEvents", on: "BlogActions", exclude: "README.md"),
    module("BlogFederation", on: "BlogActions", exclude: "README.md"),
    module("BlogGroups", on: "BlogStore"),
    module("BlogOperations", on: "BlogActions", "ClusterStatus", exclude: "README.md"),
    module("Microblog", on: "BlogEvents", "BlogFederation", "BlogGroups", "BlogOperations", exclude: "README.md"),
    module("AccountArchives", on: "Microblog")
)

/// Everything that is served over HTTP: pages, APIs and ActivityPub.
let web = folder(
    "Sources/Web",
    module(
        "HTTPServer", on: "Certificates", "ClusterStatus", "HTTPMessages", "ServerLogging",
        "StarlingSockets", "Timeouts", "TupleJSON", "WebResources", "Zlib", exclude: "README.md"),
    module("MicroblogHTTP", on: "HTTPServer", "Microblog", exclude: "README.md"),
    module("TupleAPI", on: "HTTPServer", "Queues", "Semaphores"),
    module("WebPages", on: "AccountArchives", "CQREncode", "MicroblogHTTP", "TupleAPI", exclude: "README.md"),
    module("MastodonAPI", on: "CVersion", "MicroblogHTTP", "WebPush", exclude: "README.md"),
    module("FederationHTTP", on: "CVersion", "MicroblogHTTP", exclude: "README.md"),
    module("LegacyClients", on: "CStarlingExpat", "HTTPServer", "Microblog"),
    module("LinkPreviews", on: "Microblog", "ServerLogging"),
    module("EventPages", on: "WebPages"),
    module("GroupPages", on: "EventPages", exclude: "README.md"),
    module("StaffPages", on: "WebPages", exclude: "README.md"),
    module(
        "Gateways", on: "FederationHTTP", "GroupPages", "LegacyClients", "LinkPreviews", "MastodonAPI", "StaffPages",
        exclude: "README.md")
)

/// The simulator and the models that check the engine.
let verification = folder(
    "Sources/Verification",
    module("ReferenceModel", on: "TupleSpace"),
    module("Simulation", on: "Blobs", "ClientProtocol", "ReferenceModel", "Replica", "TupleFiles"),
    module("Lab", on: "Simulation")
)

/// The program `starling`, tools for developers, and examples.
let programs: [Target] = [
    program(
        "starling", on: "CCommit", "CEditLine", "CLibraryVersions", "Cluster", "CMemory", "CommandArguments",
        "Gateways", "Lab", "ObjectStorage", "StarlingClient", "YAMLNodes", needs: "CDescriptorGuard", "CZeroMQGuard",
        path: "Sources/Command", exclude: "README.md"),
    program("tuplespace-benchmark", on: "TupleFiles", path: "Sources/Verification/TupleSpaceBenchmark"),
    program("chaos-clients", on: "CommandArguments", "Simulation", "StarlingClient", path: "Chaos/Clients"),
    program("first-steps", on: "StarlingClient", path: "Examples/first-steps"),
    module("Recipes", on: "StarlingClient", path: "Examples/recipes/Recipes"),
    program("recipes", on: "CommandArguments", "Recipes", path: "Examples/recipes/Command"),
]

// MARK: Tests

let testSupport = folder(
    "Tests/Support",
    module("Waiting"),
    module("TupleStoreConformance", on: "TupleSpace", "Waiting"),
    module("Repository"),
    module("TestKeys", on: "Federation"),
    module("TestPlan"),
    module("SampleStatus", on: "ClusterStatus"),
    module("TestZones", on: "ZoneInfo"),
    cModule("CTestTLS", links: "ssl", "crypto"),
    module("TestReceiver", on: "CTestTLS", "Sodium", "StarlingCrypto"),
    module("TestGateway", on: "Gateways", "Repository", "TestKeys", "TestReceiver", "Waiting"),
    module("TestIDs", on: "TupleSpace"),
    module("IndexFixtures", on: "BlogIndexing", "TestIDs"),
    module("MicroblogFixtures", on: "Microblog", "Simulation", "TestIDs", "TestKeys", "Waiting")
)

let testPrograms: [Target] = [
    program("client-player", on: "StarlingClient", "TupleJSON", path: "Tests/Clients/swift"),
    program("picture-trial", on: "Pictures", path: "Tests/Support/PictureTrial"),
    .executableTarget(name: "service-filter", path: "Tests/Support/ServiceFilter"),
]

let baseTests = folder(
    "Tests/Base",
    tests("ByteCodingTests", on: "ByteCoding"),
    tests("StarlingCollectionsTests", on: "ByteCoding", "StarlingCollections"),
    tests("ServerLoggingTests", on: "ServerLogging"),
    tests("CommandArgumentsTests", on: "CommandArguments"),
    tests("HTMLTemplatesTests", on: "ByteCoding", "HTMLTemplates"),
    tests("YAMLNodesTests", on: "YAMLNodes"),
    tests("StarlingCryptoTests", on: "ByteCoding", "Repository", "StarlingCrypto"),
    tests(
        "StarlingSocketsTests", on: "ByteCoding", "Repository", "StarlingCrypto", "StarlingSockets", "Waiting",
        needs: "CDescriptorGuard"),
    tests("HTTPMessagesTests", on: "HTTPMessages"),
    tests("InputFilesTests", on: "InputFiles", "Repository"),
    tests("LocalizationTests", on: "Localization"),
    tests("StarlingThreadsTests", on: "StarlingThreads"),
    tests("TimeoutsTests", on: "Timeouts"),
    tests("SemaphoresTests", on: "Semaphores", "Waiting"),
    tests("WebBasicsTests", on: "WebBasics"),
    tests("ZoneInfoTests", on: "TestZones"),
    tests("SodiumTests", on: "Sodium"),
    tests("ZeroMQTests", on: "ZeroMQ", needs: "CZeroMQGuard"),
    tests("ZlibTests", on: "Zlib"),
    tests("CertificatesTests", on: "Certificates", "Repository", "TestReceiver"),
    tests(
        "OutgoingHTTPTests", on: "Certificates", "CMemory", "Repository", "SMTP", "TestPlan", "TestReceiver", "Waiting",
        needs: "CDescriptorGuard"),
    tests("Base64CodingTests", on: "Base64Coding"),
    tests("HexCodingTests", on: "HexCoding")
)

let engineTests = folder(
    "Tests/Engine",
    tests("RaftTests", on: "Raft", exclude: "Scripts"),
    tests("TupleSpaceTests", on: "CMemory", "ReferenceModel", "Repository", "TestPlan", "TupleStoreConformance"),
    tests("TupleJSONTests", on: "TupleJSON"),
    tests("ClientProtocolTests", on: "ClientProtocol"),
    tests("WriteAheadLogTests", on: "Repository", "Simulation"),
    tests("StorageTests", on: "Simulation", "TestPlan"),
    tests("TupleFilesTests", on: "Simulation"),
    tests("ReplicaTests", on: "Replica"),
    tests("PeerTransportTests", on: "PeerTransport"),
    tests("StarlingClientTests", on: "Repository", "StarlingClient", "TupleStoreConformance"),
    tests("ClusterTests", on: "Cluster", "Recipes", "TestPlan", "TupleStoreConformance"),
    tests("BlobsTests", on: "Simulation"),
    tests("QueuesTests", on: "Queues", "Repository", "TestZones"),
    tests("ClusterStatusTests", on: "SampleStatus"),
    tests("ObjectStorageTests", on: "ObjectStorage", "Repository", "TestReceiver", exclude: "object_store.py")
)

let socialTests = folder(
    "Tests/Social",
    tests(
        "PicturesTests", on: "ByteCoding", "Pictures", "Repository", needs: "picture-trial", "service-filter",
        exclude: "Samples"),
    tests("RichTextTests", on: "RichText"),
    tests("WebPushTests", on: "TestReceiver", "WebPush"),
    tests("OpenIDConnectTests", on: "OpenIDConnect", "TestReceiver"),
    tests("AccountArchivesTests", on: "AccountArchives"),
    tests(
        "MicroblogTests", on: "AccountArchives", "IndexFixtures", "MicroblogFixtures", "Repository", "SampleStatus",
        "TestPlan", "TestZones"),
    tests("FederationTests", on: "Federation", "Simulation", "TestIDs", "TestPlan"),
    tests("BlogFederationTests", on: "IndexFixtures", "MicroblogFixtures"),
    tests("BlogIndexingTests", on: "IndexFixtures", "Simulation", "Waiting"),
    tests("BlogModelTests", on: "BlogModel"),
    tests("BlogTextTests", on: "BlogText", "Waiting")
)

/// Most of these tests send their requests to a whole gateway, which `TestGateway` starts.
let webTests = folder(
    "Tests/Web",
    tests("ConnectionRulesTests", on: "HTTPServer", "TestPlan"),
    tests("HTTPConnectionTests", on: "HTTPServer", "Repository", "Waiting"),
    tests("HTTPServerTests", on: "CMemory", "TestGateway"),
    tests("MicroblogHTTPTests", on: "TestGateway"),
    tests("TupleAPITests", on: "TestGateway"),
    tests("WebPagesTests", on: "TestGateway", "TestPlan"),
    tests("MastodonAPITests", on: "TestGateway"),
    tests("FederationHTTPTests", on: "TestGateway", "TestPlan"),
    tests("LegacyClientsTests", on: "TestGateway", exclude: "calls.py"),
    tests("LinkPreviewsTests", on: "TestGateway"),
    tests("GatewaysTests", on: "TestGateway")
)

let verificationTests = folder(
    "Tests/Verification",
    tests("ReferenceModelTests", on: "ReferenceModel"),
    tests("SimulationTests", on: "Repository", "Simulation"),
    tests("LabTests", on: "Lab", "Repository"),
    tests("ChaosTests", on: "chaos-clients"),
    tests("SanitizerTests", on: "CStarlingSockets"),
    tests(
        "FuzzingTests", on: "Cluster", "LegacyClients", "LinkPreviews", "Repository", "Simulation", "StarlingClient",
        "YAMLNodes")
)

let commandTests = [
    tests(
        "CommandTests", on: "Repository", "SampleStatus", "starling", "TestPlan", "TestReceiver", "Waiting",
        path: "Tests/CommandTests",
        exclude: "Admin/mail_server.py", "Adaptor/conversation.py", "Adaptor/first_design.py",
        "Adaptor/last_version.py", "Microblog/conversation.py", "Microblog/mastodon_arrangements.py",
        "Microblog/mastodon_daily.py", "Microblog/mastodon_functions.py", "Microblog/mastodon_py.py",
        "Microblog/people.py", "Microblog/streams.py", "Microblog/support.py", "Microblog/toot_cli.py",
        "Browser/chat.py",
        "Browser/journey.py", "Browser/browsing.py", "Browser/outages.py", "Browser/frame.py", "Browser/first_week.py",
        "Microblog/events.py", "Microblog/mastodon_club.py", "Browser/second_factors.py", "Browser/club.py",
        "Browser/people.py", "Browser/composing.py", "Browser/place.py", "Browser/reading.py", "Browser/moving_on.py",
        "Browser/slow_instance.py", "Browser/taps.py", "Browser/viewer.py", "Federation/peer.py",
        "Federation/being_followed.py",
        "Federation/following.py", "Federation/moving.py", "Microblog/time_zones.py")
]

// MARK: The package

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
        base, engine, social, web, verification, programs, testSupport, testPrograms, baseTests, engineTests,
        socialTests, webTests, verificationTests, commandTests,
    ].flatMap { $0 },
    cxxLanguageStandard: .cxx17
)

// The fuzzer links only with libFuzzer, so it exists only for script/fuzz. It shares its targets with FuzzingTests.
if Context.environment["STARLING_TESTS"] == "starling-fuzz" {
    package.targets += [
        module(
            "Fuzzing", on: "Cluster", "LegacyClients", "LinkPreviews", "Simulation", "StarlingClient", "YAMLNodes",
            path: "Tests/Verification/FuzzingTests/Targets"),
        cModule("AllocationMeter", path: "Fuzz/AllocationMeter"),
        program("starling-fuzz", on: "AllocationMeter", "Fuzzing", path: "Fuzz/Runner"),
    ]
    // Swift obeys only the last -sanitize, so one argument names both.
    let sanitize = ["-sanitize=fuzzer,address"]
    // Optimising and instrumenting take minutes. The targets use little of the microblog, and the planted faults use no other Swift.
    let isSelfTest = Context.environment["STARLING_FUZZ_SELF_TEST"] != nil
    for target in package.targets where target.swiftSettings != nil {
        let isBlog = target.name.starts(with: "Blog") || ["IndexRuntime", "Microblog"].contains(target.name)
        let isUnused = isSelfTest && !["Fuzzing", "starling-fuzz"].contains(target.name)
        if isBlog || isUnused { target.swiftSettings?.append(.unsafeFlags(["-Onone"])) }
        if !isUnused { target.swiftSettings?.append(.unsafeFlags(sanitize)) }
        if target.type == .executable { target.linkerSettings = [.unsafeFlags(sanitize)] }
    }
}

// SwiftPM rebuilds a module only after a change in its direct dependencies. So each target gets its indirect ones, too.
var below: [String: Set<String>] = [:]
for target in package.targets {
    var names: Set<String> = []
    for case .byNameItem(let name, _) in target.dependencies { names.formUnion([name] + below[name, default: []]) }
    below[target.name] = names
    target.dependencies = names.sorted().map { .target(name: $0) }
}

// STARLING_TESTS limits the package to some targets and their dependencies. Commas separate the names. See script/try.
if let wanted = Context.environment["STARLING_TESTS"]?.split(separator: ",").map(String.init) {
    let needed = Set(wanted + wanted.flatMap { below[$0, default: []] })
    package.targets.removeAll { !needed.contains($0.name) }
    package.products = []
}

// MARK: Kinds of targets

/// Puts each target in the subfolder of `path` that has its name.
func folder(_ path: String, _ targets: Target...) -> [Target] {
    for target in targets { target.path = "\(path)/\(target.name)" }
    return targets
}

/// A Swift library. `needs` names targets that must be linked or built with it, although it does not import them.
func module(
    _ name: String, on: Target.Dependency..., needs: Target.Dependency..., path: String? = nil, exclude: String...
) -> Target {
    .target(name: name, dependencies: on + needs, path: path, exclude: exclude, swiftSettings: strictSwift())
}

func program(
    _ name: String, on: Target.Dependency..., needs: Target.Dependency..., path: String, exclude: String...
) -> Target {
    .executableTarget(
        name: name, dependencies: on + needs, path: path, exclude: exclude, swiftSettings: strictSwift())
}

func tests(
    _ name: String, on: Target.Dependency..., needs: Target.Dependency..., path: String? = nil, exclude: String...
) -> Target {
    .testTarget(name: name, dependencies: on + needs, path: path, exclude: exclude, swiftSettings: strictSwift())
}

/// A library of our own in C or C++.
func cModule(_ name: String, links: String..., path: String? = nil, exclude: String...) -> Target {
    let linked = links.map { LinkerSetting.linkedLibrary($0) }
    return .target(name: name, path: path, exclude: exclude, linkerSettings: linked.isEmpty ? nil : linked)
}

/// The headers of a library that is installed on the system.
func system(_ name: String, pkgConfig: String? = nil, apt: String? = nil) -> Target {
    .systemLibrary(name: name, pkgConfig: pkgConfig, providers: apt.map { [.apt([$0])] })
}

func strictSwift() -> [SwiftSetting] {
    [
        .swiftLanguageMode(.v6),
        .enableUpcomingFeature("ExistentialAny"),
        .enableUpcomingFeature("MemberImportVisibility"),
        .treatAllWarnings(as: .error),
    ]
}
