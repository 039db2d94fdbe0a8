import Queues
import Timeouts
import TupleSpace

extension Queue {
    /// The cluster keeps a report for a minute.
    private static let pauseBetweenReports = Duration.seconds(20)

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
