import Queues
import Timeouts

extension Queue {
    /// Tells admins of a worker until the task is cancelled. A worker that ends within a second sends nothing.
    func keepReporting(worker name: String) async {
        guard await Task.pause(for: .seconds(1)) else { return }
        // A report that fails only leaves the worker off the page. One that is cancelled could arrive after the removal.
        func report(isPresent: Bool) async {
            await Task { _ = try? await actions.report(worker: name, isPresent: isPresent) }.value
        }
        repeat {
            await report(isPresent: true)
        } while await Task.pause(for: QueueActions.reporting.interval)
        await report(isPresent: false)
    }
}
