// swift-tools-version: 6.2
import PackageDescription

// An application for release 0.2.0, which ../build-application builds. TRAITS lists the traits that it names, with commas between them.
let starling: Package.Dependency =
    if let names = Context.environment["TRAITS"] {
        .package(
            name: "starling", path: "../../..", traits: Set(names.split(separator: ",").map { .init(name: String($0)) })
        )
    } else {
        .package(name: "starling", path: "../../..")
    }

let package = Package(
    name: "jobs",
    dependencies: [starling],
    targets: [
        .target(name: "Logging"),
        .executableTarget(
            name: "jobs", dependencies: ["Logging", .product(name: "StarlingClient", package: "starling")]),
    ]
)
