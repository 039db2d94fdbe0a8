import ByteCoding
import Queues
import Timeouts
import TupleSpace

extension Queue {
    /// The cluster keeps a report for a minute.
    private static let pauseBetweenReports = Duration.seconds(20)

    /// Tells the cluster that a worker was asked to stop. If that fails, as with servers of 0.4.0, the worker's death counts as a crash.
    func reportStop(of worker: String) {
        let request = spaces.request(.stopping, ["worker": .string(worker)])
        guard let client = store as? StarlingClient else {
            Task { _ = try? await store.perform(request) }
            return
        }
        // This needs no task, because the jobs may block all threads of Swift's tasks.
        var writer = ByteWriter()
        TupleSpace.Operation.job(request).encode(into: &writer)
        let body = Request.Body.command(session: nil, operation: writer.take())
        _ = client.inbox.put(.request(Request(id: client.inbox.makeID(), body: body, completion: .nobody)))
    }

    /// Tells admins of a worker until the task is cancelled. A worker that ends within a second sends nothing.
    func keepReporting(worker name: String) async {
        guard await Task.pause(for: .seconds(1)) else { return }
        // A report that fails only leaves the worker off the page. One that is cancelled could arrive after the removal.
        func report(isPresent: Bool) async {
            await Task { _ = try? await actions.send(.report, ["leave": .bool(!isPresent), "worker": .string(name)]) }
                .value
        }
        repeat {
            await report(isPresent: true)
        } while await Task.pause(for: Self.pauseBetweenReports)
        await report(isPresent: false)
    }
}
