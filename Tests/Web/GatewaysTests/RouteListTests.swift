import Foundation
import HTTPMessages
import HTTPServer
import Repository
import Testing
import TupleSpace

@testable import Gateways
@testable import TestGateway

@Suite("The list of routes that Tests/Privacy walks")
struct RouteListTests {
    @Test("has every route of the program")
    func isComplete() throws {
        let routes = try GatewayServer(store: InMemoryTupleStore(), cluster: FakeCluster()).routes.all
        let lines = Set(routes.map { "\($0.method.rawValue) \($0.pattern)\n" }).sorted()
        let file = Repository.url("Tests/Privacy/routes.txt")
        if ProcessInfo.processInfo.environment["STARLING_REWRITE_SCRIPTS"] != nil {
            try lines.joined().write(to: file, atomically: true, encoding: .utf8)
        }
        let listed = try String(contentsOf: file, encoding: .utf8).split(separator: "\n").map { "\($0)\n" }
        #expect(
            Set(lines).symmetricDifference(listed) == [],
            "Rewrite the list: STARLING_REWRITE_SCRIPTS=1 script/try Gateways RouteListTests")
    }
}
