import StarlingClient
import TupleJSON

// The player of the Swift client: Tests/Clients/README.md has the protocol.

let output = Output()
do {
    let player = Player(try connect(), output)
    while let line = readLine() {
        let request = try Request(line)
        Task.detached { await output.answer(request) { () async throws -> JSON in try await player.play(request) } }
    }
} catch {
    // Answer every request with the reason why the client cannot start.
    while let line = readLine() {
        let request = try Request(line)
        await output.answer(request) { () async throws -> JSON in throw error }
    }
}
