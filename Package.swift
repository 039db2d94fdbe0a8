// swift-tools-version: 6.2
import PackageDescription

// The layers, lowest first. A module imports only modules that come before it. Each target lists exactly the modules
// that it imports, in alphabetical order; script/lint compares the lists with the code.

/// C libraries, their wrappers, and basics that know nothing of tuples or posts.
let base = folder(
    "Sources/Base",
    [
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
        module("ByteCoding", imports: "CChecksum"),
        module("StarlingCollections"),
        module("WebBasics", imports: "ByteCoding"),
        module("ServerLogging", imports: "WebBasics"),
        module("ZoneInfo", imports: "ByteCoding", "WebBasics"),
        module("PluralNouns"),
        module("CommandArguments"),
        module("HTMLTemplates"),
        module("YAMLNodes", imports: "CStarlingYAML"),
        module("StarlingCrypto", imports: "CStarlingOpenSSL"),
        module("StarlingSockets", imports: "CStarlingSockets"),
        module("HTTPMessages"),
        module("StarlingThreads"),
        module("InputFiles", imports: "StarlingThreads"),
        module("Localization"),
        module("Timeouts"),
        module("Semaphores"),
        module("Sodium", imports: "CSodium"),
        module("ZeroMQ", imports: "CZeroMQ", "StarlingThreads", "WebBasics"),
        module("Zlib", imports: "CStarlingDeflate", "CZlib"),
        module("Base64Coding"),
        module("HexCoding"),
        module(
            "Certificates", imports: "Base64Coding", "HexCoding", "InputFiles", "Sodium", "StarlingCrypto", "WebBasics",
            "ZeroMQ"),
        module("OutgoingHTTP", imports: "CCurl", "InputFiles", "StarlingThreads", "WebBasics"),
        module("SMTP", imports: "CCurl", "OutgoingHTTP", "StarlingThreads", "Timeouts", "WebBasics"),
        module("StarlingClocks"),
        module("FileSystems"),
    ])

/// The replicated tuplespace: Raft, the log, the server and the Swift client.
let engine = folder(
    "Sources/Engine",
    [
        module(
            "Raft", imports: "ByteCoding", "HexCoding", "StarlingClocks", "StarlingCollections", exclude: "README.md"),
        module("TupleSpace", imports: "ByteCoding", "CRE2", "StarlingCollections", exclude: "README.md"),
        module("TupleJSON", imports: "Base64Coding", "ByteCoding", "HexCoding", "TupleSpace"),
        module("ClientProtocol", imports: "ByteCoding", "TupleSpace"),
        module(
            "WriteAheadLog", imports: "ByteCoding", "FileSystems", "HexCoding", "PluralNouns", "Raft",
            exclude: "README.md"),
        module("Storage", imports: "ByteCoding", "CSQLite", "FileSystems", exclude: "README.md"),
        module("TupleFiles", imports: "ByteCoding", "HexCoding", "Raft", "Storage", "TupleSpace", "WriteAheadLog"),
        module(
            "Replica", imports: "ByteCoding", "CVersion", "Raft", "StarlingCollections", "TupleSpace",
            exclude: "README.md"),
        module(
            "Blobs", imports: "ByteCoding", "FileSystems", "HexCoding", "Raft", "Sodium", "StarlingCollections",
            exclude: "README.md"),
        module("Queues", imports: "TupleSpace", "WebBasics", "ZoneInfo", exclude: "README.md"),
        module(
            "StarlingClient", imports: "ByteCoding", "ClientProtocol", "InputFiles", "Queues", "Raft", "ServerLogging",
            "StarlingThreads", "Timeouts", "TupleSpace", "ZeroMQ"),
        module("ClusterStatus", imports: "ByteCoding", "PluralNouns", "Raft", "TupleSpace", "ZeroMQ"),
        module(
            "PeerTransport", imports: "Certificates", "InputFiles", "Raft", "StarlingCollections", "StarlingCrypto",
            "StarlingSockets", "StarlingThreads", "WebBasics", "ZeroMQ"),
        module(
            "Cluster", imports: "Base64Coding", "Blobs", "ByteCoding", "Certificates", "ClientProtocol",
            "ClusterStatus", "InputFiles", "PeerTransport", "PluralNouns", "Queues", "Raft", "Replica", "Semaphores",
            "Sodium", "StarlingThreads", "Storage", "Timeouts", "TupleFiles", "TupleSpace", "WebBasics",
            "WriteAheadLog", "ZeroMQ", needs: "CProcessID", exclude: "README.md"),
        module(
            "ObjectStorage", imports: "Base64Coding", "Blobs", "FileSystems", "HexCoding", "InputFiles", "OutgoingHTTP",
            "Sodium", "StarlingCrypto", "WebBasics"),
    ])

/// The microblog: accounts, posts, pictures and federation.
let social = folder(
    "Sources/Social",
    [
        cModule(
            "WebResources", exclude: "Assets", "Languages", "Sample", "Templates", "Viewer", "common-passwords.txt",
            "openapi.json", "sample-groups.json", "sample-people.json", "sample-posts.json"),
        module("Pictures", imports: "CSandbox", "CVips", "InputFiles", "Semaphores", "StarlingThreads", "Zlib"),
        module("WebPush", imports: "Base64Coding", "OutgoingHTTP", "Sodium", "StarlingCrypto"),
        module(
            "BlogText", imports: "Localization", "TupleJSON", "TupleSpace", "WebBasics", "WebResources",
            exclude: "README.md"),
        module("RichText", imports: "BlogText", "CMD4C", "HTMLTemplates", "WebBasics", exclude: "README.md"),
        module("RecordCoding", imports: "TupleSpace"),
        module(
            "Federation", imports: "Base64Coding", "BlogText", "HexCoding", "RecordCoding", "RichText", "Sodium",
            "StarlingCrypto", "TupleJSON", "TupleSpace", "WebBasics", exclude: "README.md"),
        module(
            "BlogModel", imports: "Base64Coding", "Blobs", "BlogText", "ByteCoding", "Federation", "Localization",
            "Pictures", "RecordCoding", "RichText", "Semaphores", "SMTP", "Sodium", "StarlingCrypto", "TupleJSON",
            "TupleSpace", "WebBasics", "ZoneInfo", exclude: "README.md"),
        module(
            "IndexRuntime", imports: "BlogModel", "ByteCoding", "FileSystems", "StarlingCollections", "Storage",
            "Timeouts", "TupleSpace", exclude: "README.md"),
        module(
            "BlogIndexing", imports: "Base64Coding", "Blobs", "BlogModel", "BlogText", "ByteCoding", "Federation",
            "FileSystems", "IndexRuntime", "PluralNouns", "RecordCoding", "RichText", "Sodium", "StarlingCollections",
            "Storage", "Timeouts", "TupleSpace", exclude: "README.md"),
        module(
            "BlogStore", imports: "BlogIndexing", "BlogModel", "BlogText", "ByteCoding", "Federation", "Localization",
            "RecordCoding", "RichText", "Sodium", "TupleSpace", exclude: "README.md"),
        module(
            "BlogJobs", imports: "BlogIndexing", "BlogModel", "BlogStore", "FileSystems", "InputFiles", "PluralNouns",
            "StarlingThreads", "Timeouts", "TupleSpace", exclude: "README.md"),
        module(
            "BlogMedia", imports: "Blobs", "BlogIndexing", "BlogJobs", "BlogModel", "BlogStore", "BlogText",
            "Federation", "InputFiles", "Localization", "Pictures", "RecordCoding", "RichText", "Semaphores", "Sodium",
            "Timeouts", "TupleSpace", exclude: "README.md"),
        module(
            "BlogSignIn", imports: "Base64Coding", "BlogIndexing", "BlogModel", "BlogStore", "BlogText", "IndexRuntime",
            "Localization", "RecordCoding", "Sodium", "StarlingCrypto", "TupleJSON", "TupleSpace", "WebResources",
            exclude: "README.md"),
        module(
            "BlogTimelines", imports: "BlogIndexing", "BlogModel", "BlogStore", "BlogText", "Federation", "FileSystems",
            "IndexRuntime", "Localization", "RecordCoding", "Semaphores", "StarlingCollections", "Storage", "Timeouts",
            "TupleSpace", exclude: "README.md"),
        module(
            "BlogActions", imports: "BlogIndexing", "BlogJobs", "BlogMedia", "BlogModel", "BlogSignIn", "BlogStore",
            "BlogText", "BlogTimelines", "ByteCoding", "Federation", "Localization", "RecordCoding", "RichText",
            "Sodium", "Timeouts", "TupleJSON", "TupleSpace", "WebBasics", exclude: "README.md"),
        module(
            "BlogEvents", imports: "BlogActions", "BlogIndexing", "BlogJobs", "BlogModel", "BlogStore", "BlogText",
            "BlogTimelines", "Localization", "TupleSpace", "WebBasics", "ZoneInfo", exclude: "README.md"),
        module(
            "BlogFederation", imports: "BlogActions", "BlogIndexing", "BlogJobs", "BlogModel", "BlogSignIn",
            "BlogStore", "BlogText", "BlogTimelines", "Federation", "IndexRuntime", "InputFiles", "Localization",
            "RecordCoding", "RichText", "Sodium", "StarlingThreads", "Timeouts", "TupleJSON", "TupleSpace",
            exclude: "README.md"),
        module(
            "BlogGroups", imports: "BlogIndexing", "BlogModel", "BlogStore", "BlogText", "Localization", "RecordCoding",
            "TupleSpace"),
        module(
            "BlogOperations", imports: "Blobs", "BlogActions", "BlogIndexing", "BlogJobs", "BlogModel", "BlogSignIn",
            "BlogStore", "BlogText", "BlogTimelines", "ByteCoding", "Federation", "InputFiles", "Localization",
            "PluralNouns", "RecordCoding", "SMTP", "Sodium", "Timeouts", "TupleSpace", exclude: "README.md"),
        module(
            "Microblog", imports: "Blobs", "BlogActions", "BlogEvents", "BlogFederation", "BlogGroups", "BlogIndexing",
            "BlogJobs", "BlogMedia", "BlogModel", "BlogOperations", "BlogSignIn", "BlogStore", "BlogText",
            "BlogTimelines", "Federation", "IndexRuntime", "InputFiles", "Localization", "Pictures", "RecordCoding",
            "RichText", "Semaphores", "StarlingCollections", "Timeouts", "TupleSpace", "WebResources",
            exclude: "README.md"),
        module(
            "AccountArchives", imports: "Blobs", "Federation", "InputFiles", "Localization", "Microblog", "Pictures",
            "RichText", "StarlingThreads", "TupleJSON", "TupleSpace", "WebBasics", "Zlib"),
    ])

/// Everything that is served over HTTP: pages, APIs and ActivityPub.
let web = folder(
    "Sources/Web",
    [
        module(
            "HTTPServer", imports: "Base64Coding", "ByteCoding", "Certificates", "ClusterStatus", "HexCoding",
            "HTTPMessages", "InputFiles", "Localization", "ServerLogging", "Sodium", "StarlingCollections",
            "StarlingCrypto", "StarlingSockets", "Timeouts", "TupleJSON", "TupleSpace", "WebBasics", "WebResources",
            "Zlib",
            exclude: "README.md"),
        module(
            "MicroblogHTTP", imports: "Base64Coding", "Blobs", "ClusterStatus", "Federation", "HexCoding",
            "HTMLTemplates", "HTTPMessages", "HTTPServer", "InputFiles", "Localization", "Microblog", "Pictures",
            "RichText", "Semaphores", "Sodium", "StarlingCollections", "TupleJSON", "TupleSpace", "WebBasics", "Zlib",
            exclude: "README.md"),
        module(
            "TupleAPI", imports: "ClusterStatus", "HTTPMessages", "HTTPServer", "Queues", "Raft", "Semaphores",
            "Sodium", "TupleJSON", "TupleSpace", "WebBasics", "ZeroMQ"),
        module(
            "WebPages", imports: "AccountArchives", "Base64Coding", "ClusterStatus", "CQREncode", "Federation",
            "HTMLTemplates", "HTTPMessages", "HTTPServer", "Localization", "Microblog", "MicroblogHTTP", "Pictures",
            "RichText", "Sodium", "StarlingCollections", "TupleAPI", "TupleJSON", "TupleSpace", "WebBasics",
            exclude: "README.md"),
        module(
            "MastodonAPI", imports: "Base64Coding", "CVersion", "Federation", "HexCoding", "HTMLTemplates",
            "HTTPMessages", "HTTPServer", "Localization", "Microblog", "MicroblogHTTP", "OutgoingHTTP", "Pictures",
            "RichText", "ServerLogging", "Sodium", "StarlingCollections", "TupleJSON", "TupleSpace", "WebBasics",
            "WebPush", exclude: "README.md"),
        module(
            "FederationHTTP", imports: "CVersion", "Federation", "HexCoding", "HTMLTemplates", "HTTPMessages",
            "HTTPServer", "Microblog", "MicroblogHTTP", "OutgoingHTTP", "Pictures", "RichText", "ServerLogging",
            "Sodium", "StarlingCollections", "Timeouts", "TupleJSON", "TupleSpace", "WebBasics", exclude: "README.md"),
        module(
            "LegacyClients", imports: "CStarlingExpat", "HTTPMessages", "HTTPServer", "Localization", "Microblog",
            "ServerLogging", "StarlingSockets", "Timeouts", "TupleJSON", "TupleSpace"),
        module(
            "LinkPreviews", imports: "Federation", "Microblog", "OutgoingHTTP", "RichText", "ServerLogging",
            "StarlingCollections", "TupleJSON", "TupleSpace", "WebBasics", "Zlib"),
        module(
            "EventPages", imports: "HTMLTemplates", "HTTPMessages", "HTTPServer", "Localization", "Microblog",
            "MicroblogHTTP", "Sodium", "TupleSpace", "WebBasics", "WebPages", "ZoneInfo"),
        module(
            "GroupPages", imports: "EventPages", "HTMLTemplates", "HTTPMessages", "HTTPServer", "Localization",
            "Microblog", "MicroblogHTTP", "TupleSpace", "WebBasics", "WebPages", exclude: "README.md"),
        module(
            "StaffPages", imports: "AccountArchives", "ClusterStatus", "Federation", "HTMLTemplates", "HTTPMessages",
            "HTTPServer", "InputFiles", "Localization", "Microblog", "MicroblogHTTP", "Pictures", "Queues", "Raft",
            "RichText", "SMTP", "Sodium", "TupleAPI", "TupleJSON", "TupleSpace", "WebBasics", "WebPages",
            exclude: "README.md"),
        module(
            "Gateways", imports: "Certificates", "ClusterStatus", "EventPages", "FederationHTTP", "GroupPages",
            "HTTPMessages", "HTTPServer", "InputFiles", "LegacyClients", "LinkPreviews", "MastodonAPI", "Microblog",
            "MicroblogHTTP", "OutgoingHTTP", "Queues", "Raft", "ServerLogging", "StaffPages", "StarlingSockets",
            "TupleAPI", "TupleJSON", "TupleSpace", "WebPages", exclude: "README.md"),
    ])

/// The simulator and the models that check the engine.
let verification = folder(
    "Sources/Verification",
    [
        module("ReferenceModel", imports: "ByteCoding", "TupleSpace"),
        module(
            "Simulation", imports: "Blobs", "ByteCoding", "ClientProtocol", "PluralNouns", "Raft", "ReferenceModel",
            "Replica", "StarlingCollections", "TupleFiles", "TupleSpace", "WriteAheadLog"),
        module("Lab", imports: "ByteCoding", "Raft", "Replica", "Simulation", "TupleSpace"),
    ])

/// The program `starling`, tools for developers, and examples.
let programs: [Target] = [
    program(
        "starling", imports: "AccountArchives", "Blobs", "BlogIndexing", "ByteCoding", "CCommit", "CEditLine",
        "Certificates", "CLibraryVersions", "ClientProtocol", "Cluster", "ClusterStatus", "CMemory", "CommandArguments",
        "CVersion", "Federation", "Gateways", "HTTPServer", "IndexRuntime", "InputFiles", "Lab", "LegacyClients",
        "Localization", "MastodonAPI", "Microblog", "ObjectStorage", "OutgoingHTTP", "PeerTransport", "Pictures",
        "PluralNouns", "Queues", "Raft", "Replica", "ServerLogging", "Simulation", "SMTP", "Sodium", "StarlingClient",
        "StarlingSockets", "StarlingThreads", "Timeouts", "TupleAPI", "TupleFiles", "TupleJSON", "TupleSpace",
        "WebBasics", "WriteAheadLog", "YAMLNodes", "ZeroMQ", needs: "CDescriptorGuard", "CZeroMQGuard",
        path: "Sources/Command", exclude: "README.md"),
    program(
        "tuplespace-benchmark", imports: "ByteCoding", "FileSystems", "TupleFiles", "TupleSpace",
        path: "Sources/Verification/TupleSpaceBenchmark"),
    program(
        "chaos-clients", imports: "ByteCoding", "CommandArguments", "Simulation", "StarlingClient", "TupleSpace",
        path: "Chaos/Clients"),
    program("first-steps", imports: "StarlingClient", path: "Examples/first-steps"),
    module("Recipes", imports: "StarlingClient", "TupleSpace", path: "Examples/recipes/Recipes"),
    program(
        "recipes", imports: "CommandArguments", "Recipes", "StarlingClient", "TupleSpace",
        path: "Examples/recipes/Command"),
]

// MARK: Tests

let testSupport = folder(
    "Tests/Support",
    [
        module("Waiting"),
        module("TupleStoreConformance", imports: "TupleSpace", "Waiting"),
        module("Repository"),
        module("TestKeys", imports: "Federation"),
        module("TestPlan"),
        module("TestZones", imports: "ZoneInfo"),
        cModule("CTestTLS", links: "ssl", "crypto"),
        module("TestReceiver", imports: "CTestTLS", "Sodium", "StarlingCrypto"),
        module(
            "TestGateway", imports: "ByteCoding", "ClusterStatus", "Federation", "FederationHTTP", "Gateways",
            "HTTPServer", "Microblog", "OutgoingHTTP", "Raft", "Repository", "ServerLogging", "StarlingSockets",
            "TestKeys", "TestReceiver", "TupleJSON", "TupleSpace", "Waiting", "WebBasics", "ZeroMQ"),
        module("TestIDs", imports: "TupleSpace"),
        module("IndexFixtures", imports: "BlogIndexing", "BlogModel", "TestIDs", "TupleSpace"),
        module(
            "MicroblogFixtures", imports: "BlogActions", "BlogFederation", "BlogIndexing", "BlogJobs", "BlogMedia",
            "BlogModel", "BlogStore", "Federation", "FileSystems", "IndexRuntime", "InputFiles", "Microblog",
            "Simulation", "TestIDs", "TestKeys", "TupleJSON", "TupleSpace", "Waiting"),
    ])

let baseTests = folder(
    "Tests/Base",
    [
        tests("ByteCodingTests", imports: "ByteCoding"),
        tests("StarlingCollectionsTests", imports: "ByteCoding", "StarlingCollections"),
        tests("ServerLoggingTests", imports: "ServerLogging"),
        tests("CommandArgumentsTests", imports: "CommandArguments"),
        tests("HTMLTemplatesTests", imports: "ByteCoding", "HTMLTemplates"),
        tests("YAMLNodesTests", imports: "YAMLNodes"),
        tests("StarlingCryptoTests", imports: "ByteCoding", "CStarlingOpenSSL", "Repository", "StarlingCrypto"),
        tests(
            "StarlingSocketsTests", imports: "ByteCoding", "Repository", "StarlingCrypto", "StarlingSockets", "Waiting",
            needs: "CDescriptorGuard"),
        tests("HTTPMessagesTests", imports: "HTTPMessages"),
        tests("InputFilesTests", imports: "InputFiles", "Repository"),
        tests("LocalizationTests", imports: "Localization"),
        tests("StarlingThreadsTests", imports: "StarlingThreads"),
        tests("TimeoutsTests", imports: "Timeouts"),
        tests("SemaphoresTests", imports: "Semaphores", "Waiting"),
        tests("WebBasicsTests", imports: "WebBasics"),
        tests("ZoneInfoTests", imports: "TestZones", "ZoneInfo"),
        tests("SodiumTests", imports: "Sodium"),
        tests("ZeroMQTests", imports: "ZeroMQ", needs: "CZeroMQGuard"),
        tests("ZlibTests", imports: "Zlib"),
        tests(
            "CertificatesTests", imports: "Certificates", "InputFiles", "Repository", "StarlingCrypto", "TestReceiver",
            "ZeroMQ"),
        tests(
            "OutgoingHTTPTests", imports: "CCurl", "Certificates", "CMemory", "OutgoingHTTP", "Repository", "SMTP",
            "StarlingThreads", "TestPlan", "TestReceiver", "Waiting", "WebBasics", "ZeroMQ",
            needs: "CDescriptorGuard"),
        tests("Base64CodingTests", imports: "Base64Coding"),
        tests("HexCodingTests", imports: "HexCoding"),
    ])

let engineTests = folder(
    "Tests/Engine",
    [
        tests("RaftTests", imports: "ByteCoding", "Raft", exclude: "Scripts"),
        tests(
            "TupleSpaceTests", imports: "ByteCoding", "CMemory", "CRE2", "ReferenceModel", "Repository", "TestPlan",
            "TupleSpace", "TupleStoreConformance", "Waiting"),
        tests("TupleJSONTests", imports: "Base64Coding", "ByteCoding", "TupleJSON", "TupleSpace"),
        tests("ClientProtocolTests", imports: "ByteCoding", "ClientProtocol", "TupleSpace"),
        tests(
            "WriteAheadLogTests", imports: "ByteCoding", "HexCoding", "Raft", "Repository", "Simulation",
            "WriteAheadLog"),
        tests("StorageTests", imports: "ByteCoding", "FileSystems", "Simulation", "Storage", "TestPlan"),
        tests(
            "TupleFilesTests", imports: "ByteCoding", "Raft", "Simulation", "TupleFiles", "TupleSpace",
            "WriteAheadLog"),
        tests("ReplicaTests", imports: "ByteCoding", "Raft", "Replica", "TupleSpace"),
        tests(
            "PeerTransportTests", imports: "ByteCoding", "Certificates", "InputFiles", "PeerTransport", "Raft",
            "StarlingSockets", "ZeroMQ"),
        tests(
            "StarlingClientTests", imports: "ByteCoding", "ClientProtocol", "Queues", "Raft", "Repository",
            "StarlingClient", "TupleSpace", "TupleStoreConformance", "Waiting", "ZeroMQ"),
        tests(
            "ClusterTests", imports: "Blobs", "ByteCoding", "ClientProtocol", "Cluster", "ClusterStatus", "InputFiles",
            "PeerTransport", "Raft", "Recipes", "Replica", "Sodium", "StarlingClient", "TestPlan", "TupleSpace",
            "TupleStoreConformance", "Waiting", "WriteAheadLog", "ZeroMQ"),
        tests("BlobsTests", imports: "Blobs", "ByteCoding", "FileSystems", "Raft", "Simulation"),
        tests("QueuesTests", imports: "Queues", "Repository", "TestZones", "TupleSpace"),
        tests("ClusterStatusTests", imports: "ClusterStatus", "Raft"),
        tests(
            "ObjectStorageTests", imports: "Blobs", "ObjectStorage", "OutgoingHTTP", "Repository", "TestReceiver",
            exclude: "object_store.py"),
    ])

let socialTests = folder(
    "Tests/Social",
    [
        tests(
            "PicturesTests", imports: "ByteCoding", "InputFiles", "Pictures", "Repository", "Zlib",
            needs: "picture-trial", "service-filter", exclude: "Samples"),
        tests("RichTextTests", imports: "BlogText", "HTMLTemplates", "RichText"),
        tests("WebPushTests", imports: "OutgoingHTTP", "StarlingCrypto", "TestReceiver", "WebPush"),
        tests(
            "AccountArchivesTests", imports: "AccountArchives", "BlogModel", "Federation", "Localization", "Microblog",
            "RichText", "TupleJSON", "WebBasics"),
        tests(
            "MicroblogTests", imports: "AccountArchives", "Base64Coding", "Blobs", "BlogActions", "BlogFederation",
            "BlogIndexing", "BlogJobs", "BlogMedia", "BlogModel", "BlogOperations", "BlogSignIn", "BlogStore",
            "BlogText", "BlogTimelines", "ByteCoding", "Federation", "FileSystems", "HTMLTemplates", "IndexFixtures",
            "IndexRuntime", "InputFiles", "Localization", "Microblog", "MicroblogFixtures", "Pictures", "PluralNouns",
            "RecordCoding", "Repository", "RichText", "Semaphores", "Simulation", "Sodium", "StarlingCollections",
            "StarlingCrypto", "StarlingThreads", "Storage", "TestIDs", "TestPlan", "TestZones", "Timeouts", "TupleJSON",
            "TupleSpace", "Waiting", "ZoneInfo"),
        tests(
            "FederationTests", imports: "BlogText", "Federation", "Raft", "Replica", "RichText", "Simulation", "Sodium",
            "StarlingCrypto", "TestIDs", "TestPlan", "TupleJSON", "TupleSpace"),
        tests(
            "BlogFederationTests", imports: "BlogActions", "BlogFederation", "BlogIndexing", "BlogModel",
            "BlogOperations", "BlogStore", "ByteCoding", "Federation", "IndexFixtures", "IndexRuntime", "InputFiles",
            "Microblog", "MicroblogFixtures", "RichText", "StarlingCollections", "TestIDs", "TupleJSON", "TupleSpace",
            "Waiting", "WebBasics"),
        tests(
            "BlogIndexingTests", imports: "BlogIndexing", "BlogModel", "ByteCoding", "FileSystems", "IndexFixtures",
            "IndexRuntime", "Simulation", "StarlingCollections", "TestIDs", "Timeouts", "TupleSpace", "Waiting"),
        tests("BlogModelTests", imports: "BlogModel", "RecordCoding", "TupleSpace"),
        tests("BlogTextTests", imports: "BlogText", "ByteCoding", "Waiting"),
    ])

/// Most of these tests send their requests to a whole gateway, which `TestGateway` starts.
let webTests = folder(
    "Tests/Web",
    [
        tests(
            "ConnectionRulesTests", imports: "ByteCoding", "HTTPMessages", "HTTPServer", "StarlingSockets", "TestPlan"),
        tests(
            "HTTPConnectionTests", imports: "HTTPMessages", "HTTPServer", "Repository", "ServerLogging",
            "StarlingCrypto", "StarlingSockets", "StarlingThreads", "Waiting"),
        tests(
            "HTTPServerTests", imports: "CMemory", "Gateways", "HTTPMessages", "HTTPServer", "Microblog",
            "MicroblogHTTP", "Repository", "ServerLogging", "StarlingSockets", "TestGateway", "TupleSpace", "Waiting",
            "WebBasics", "Zlib"),
        tests(
            "MicroblogHTTPTests", imports: "Gateways", "HTTPMessages", "HTTPServer", "MastodonAPI", "Microblog",
            "MicroblogHTTP", "Pictures", "Sodium", "TestGateway", "TupleSpace", "Zlib"),
        tests(
            "TupleAPITests", imports: "ClusterStatus", "HTTPMessages", "HTTPServer", "Raft", "Sodium", "TestGateway",
            "TupleAPI", "TupleJSON", "TupleSpace"),
        tests(
            "WebPagesTests", imports: "Base64Coding", "Blobs", "BlogIndexing", "BlogModel", "BlogOperations",
            "BlogSignIn", "BlogStore", "BlogText", "ClusterStatus", "Federation", "Gateways", "HTMLTemplates",
            "HTTPMessages", "HTTPServer", "Localization", "Microblog", "MicroblogHTTP", "Raft", "Repository", "SMTP",
            "Sodium", "StaffPages", "TestGateway", "TestPlan", "TestReceiver", "TupleJSON", "TupleSpace", "WebBasics",
            "WebPages"),
        tests(
            "MastodonAPITests", imports: "BlogModel", "ByteCoding", "Federation", "Gateways", "HTTPMessages",
            "HTTPServer", "MastodonAPI", "Microblog", "OutgoingHTTP", "TestGateway", "TestReceiver", "TupleJSON",
            "TupleSpace", "Waiting", "WebBasics", "WebPush", "ZeroMQ"),
        tests(
            "FederationHTTPTests", imports: "BlogIndexing", "BlogOperations", "BlogStore", "ByteCoding", "Federation",
            "FederationHTTP", "Gateways", "HTTPServer", "Microblog", "OutgoingHTTP", "Pictures", "Repository", "Sodium",
            "StarlingThreads", "TestGateway", "TestKeys", "TestPlan", "TestReceiver", "Timeouts", "TupleJSON",
            "TupleSpace", "WebBasics"),
        tests(
            "LegacyClientsTests", imports: "Gateways", "HTTPServer", "LegacyClients", "Microblog", "ServerLogging",
            "TestGateway", "TupleJSON", "TupleSpace", exclude: "calls.py"),
        tests(
            "LinkPreviewsTests", imports: "ByteCoding", "Gateways", "LinkPreviews", "Microblog", "OutgoingHTTP",
            "TestGateway", "TestReceiver", "TupleSpace", "Zlib"),
        tests(
            "GatewaysTests", imports: "Certificates", "ClusterStatus", "Federation", "Gateways", "HTTPMessages",
            "HTTPServer", "Microblog", "MicroblogHTTP", "Pictures", "Raft", "Repository", "ServerLogging",
            "TestGateway", "TestReceiver", "TupleJSON", "TupleSpace", "WebBasics", "ZeroMQ"),
    ])

let verificationTests = folder(
    "Tests/Verification",
    [
        tests("ReferenceModelTests", imports: "ByteCoding", "ReferenceModel", "TupleSpace"),
        tests(
            "SimulationTests", imports: "ByteCoding", "Raft", "ReferenceModel", "Replica", "Repository", "Simulation",
            "TupleSpace", "WriteAheadLog"),
        tests("LabTests", imports: "Lab", "Raft", "Repository", "Simulation"),
        tests("ChaosTests", imports: "chaos-clients"),
        tests("SanitizerTests", imports: "CStarlingSockets"),
        tests(
            "FuzzingTests", imports: "Base64Coding", "Blobs", "BlogIndexing", "BlogText", "ByteCoding", "Certificates",
            "ClientProtocol", "Cluster", "CStarlingSockets", "Federation", "HTMLTemplates", "HTTPMessages",
            "HTTPServer", "IndexRuntime", "LegacyClients", "LinkPreviews", "Microblog", "OutgoingHTTP", "PeerTransport",
            "Pictures", "Raft", "Replica", "Repository", "RichText", "Simulation", "StarlingClient", "StarlingCrypto",
            "StarlingSockets", "TupleJSON", "TupleSpace", "WebBasics", "WriteAheadLog", "YAMLNodes", "ZeroMQ"),
    ])

let otherTests: [Target] = [
    program("client-player", imports: "StarlingClient", "TupleJSON", "TupleSpace", path: "Tests/Clients/swift"),
    program("picture-trial", imports: "Pictures", path: "Tests/Support/PictureTrial"),
    .executableTarget(name: "service-filter", path: "Tests/Support/ServiceFilter"),
    tests(
        "CommandTests", imports: "Blobs", "BlogModel", "BlogOperations", "BlogStore", "Certificates", "Cluster",
        "ClusterStatus", "CommandArguments", "Gateways", "HTTPServer", "InputFiles", "Microblog", "OutgoingHTTP",
        "PluralNouns", "Raft", "Replica", "Repository", "ServerLogging", "starling", "StarlingSockets",
        "StarlingThreads", "TestPlan", "TestReceiver", "TupleJSON", "TupleSpace", "Waiting", "WebBasics",
        "WriteAheadLog", "ZeroMQ",
        path: "Tests/CommandTests", exclude: "Admin/mail_server.py", "Adaptor/conversation.py",
        "Adaptor/first_design.py", "Adaptor/last_version.py", "Microblog/conversation.py",
        "Microblog/mastodon_arrangements.py", "Microblog/mastodon_daily.py", "Microblog/mastodon_functions.py",
        "Microblog/mastodon_py.py", "Microblog/people.py", "Microblog/streams.py", "Microblog/support.py",
        "Microblog/toot_cli.py", "Browser/journey.py", "Browser/browsing.py", "Browser/outages.py",
        "Browser/frame.py", "Browser/first_week.py", "Microblog/events.py", "Microblog/mastodon_club.py",
        "Browser/second_factors.py", "Browser/club.py", "Browser/people.py", "Browser/composing.py", "Browser/place.py",
        "Browser/reading.py", "Browser/moving_on.py", "Browser/slow_instance.py", "Browser/viewer.py",
        "Federation/peer.py", "Federation/being_followed.py",
        "Federation/following.py", "Federation/moving.py", "Microblog/time_zones.py"),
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
        base, engine, social, web, verification, programs, testSupport, baseTests, engineTests, socialTests, webTests,
        verificationTests, otherTests,
    ].flatMap { $0 },
    cxxLanguageStandard: .cxx17
)

// The fuzzer links only with libFuzzer, so it exists only for script/fuzz. It shares its targets with FuzzingTests.
if Context.environment["STARLING_TESTS"] == "starling-fuzz" {
    package.targets += [
        module(
            "Fuzzing", imports: "Base64Coding", "Blobs", "BlogIndexing", "BlogText", "ByteCoding", "Certificates",
            "ClientProtocol", "Cluster", "CStarlingSockets", "Federation", "HTMLTemplates", "HTTPMessages",
            "HTTPServer", "IndexRuntime", "LegacyClients", "LinkPreviews", "Microblog", "OutgoingHTTP", "PeerTransport",
            "Pictures", "Raft", "Replica", "RichText", "Simulation", "StarlingClient", "StarlingCrypto",
            "StarlingSockets", "TupleJSON", "TupleSpace", "WebBasics", "WriteAheadLog", "YAMLNodes", "ZeroMQ",
            path: "Tests/Verification/FuzzingTests/Targets"),
        cModule("AllocationMeter", path: "Fuzz/AllocationMeter"),
        program("starling-fuzz", imports: "AllocationMeter", "Fuzzing", path: "Fuzz/Runner"),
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

// MARK: Kinds of targets

/// Puts each target in the subfolder of `path` that has its name.
func folder(_ path: String, _ targets: [Target]) -> [Target] {
    for target in targets { target.path = "\(path)/\(target.name)" }
    return targets
}

/// A Swift library. `needs` names targets that must be linked or built with it, although it does not import them.
func module(
    _ name: String, imports: Target.Dependency..., needs: Target.Dependency..., path: String? = nil, exclude: String...
) -> Target {
    .target(name: name, dependencies: imports + needs, path: path, exclude: exclude, swiftSettings: strictSwift())
}

func program(
    _ name: String, imports: Target.Dependency..., needs: Target.Dependency..., path: String, exclude: String...
) -> Target {
    .executableTarget(
        name: name, dependencies: imports + needs, path: path, exclude: exclude, swiftSettings: strictSwift())
}

func tests(
    _ name: String, imports: Target.Dependency..., needs: Target.Dependency..., path: String? = nil, exclude: String...
) -> Target {
    .testTarget(name: name, dependencies: imports + needs, path: path, exclude: exclude, swiftSettings: strictSwift())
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
