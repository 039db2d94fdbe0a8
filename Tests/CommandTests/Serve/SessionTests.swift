import Foundation
import FoundationNetworking
import Testing
import Waiting

/// Sessions over HTTP with real servers and real deaths.
@Suite(.serialized) struct SessionTests {
    private struct Answer: Equatable {
        var status: Int
        var body: String
    }

    /// After a fault, repeats the request while there is no leader, and in a session also while its outcome is unknown.
    private func post(
        _ cluster: TestCluster, at name: String, _ path: String, _ body: String, headers: [String: String] = [:]
    ) async throws -> Answer {
        var request = URLRequest(url: try #require(URL(string: "http://\(cluster.httpAddress(name))/v1\(path)")))
        request.httpMethod = "POST"
        request.httpBody = Data(body.utf8)
        request.timeoutInterval = 90
        for (name, value) in headers.merging(["Content-Type": "application/json"], uniquingKeysWith: { a, _ in a }) {
            request.setValue(value, forHTTPHeaderField: name)
        }
        return try await eventually("\(name) takes the request") {
            let (data, response) = try await URLSession.shared.data(for: request)
            let status = try #require(response as? HTTPURLResponse).statusCode
            guard cluster.hasFault, status == 503 || status == 504 && !headers.isEmpty else {
                return Answer(status: status, body: String(decoding: data, as: UTF8.self))
            }
            Retries.note("\(path) had the status \(status)")
            return nil
        }
    }

    private func openSession(_ cluster: TestCluster, _ body: String) async throws -> String {
        let answer = try await post(cluster, at: "a", "/sessions", body)
        try #require(answer.status == 201, "\(answer)")
        return String(try #require(answer.body.firstMatch(of: #/"session":"([0-9]+)"/#)?.1))
    }

    @Test(
        "A worker repeats its requests at another server; when it dies, its job returns and its failure tuple appears")
    func deaths() async throws {
        try await withCluster(servers: 3) { cluster in
            let session = try await openSession(
                cluster, #"{"timeout":5,"failure":[{"space":"deaths","tuple":["worker",7]}]}"#)
            let headers: (Int) -> [String: String] = { ["Starling-Session": session, "Starling-Sequence": "\($0)"] }
            let write = #"{"tuple":["job",1]}"#
            let written = try await post(cluster, at: "a", "/spaces/jobs/tuples", write, headers: headers(1))
            let take = #"{"template":["job",null],"timeout":20}"#
            let taken = try await post(cluster, at: "a", "/spaces/jobs/take", take, headers: headers(2))
            #expect(taken.status == 200 && taken.body.contains(#"["job",1]"#))

            cluster.kill("a")
            #expect(
                try await post(cluster, at: "b", "/spaces/jobs/take", take, headers: headers(2)) == taken)
            #expect(
                try await post(cluster, at: "c", "/spaces/jobs/tuples", write, headers: headers(1)) == written)
            let others = try await post(cluster, at: "c", "/spaces/jobs/count", #"{"template":[null,null]}"#)
            #expect(others.body == "{\"count\":0}\n", "it was written once, and is held")

            // From here on the worker says nothing more.
            let death = try await post(
                cluster, at: "c", "/spaces/deaths/take", #"{"template":["worker",null],"timeout":60}"#)
            #expect(death.body.contains(#"["worker",7]"#), "\(death)")
            let job = try await post(cluster, at: "b", "/spaces/jobs/take", #"{"template":["job",null]}"#)
            #expect(job.body == taken.body, "its job is back under its id")
            let late = try await post(cluster, at: "b", "/spaces/jobs/take", take, headers: headers(2))
            #expect(late.status == 410 && late.body.contains("session-expired"))
        }
    }
}
