import Queues

extension Queue {
    /// Tells admins of a worker until the task is cancelled. A worker that ends within a second sends nothing.
    func keepReporting(worker name: String) async {
        // Both sleeps set the pace of the reports, and fail only when the worker ends.
        guard (try? await Task.sleep(for: .seconds(1))) != nil else { return }
        // A report that fails only leaves the worker off the page. One that is cancelled could arrive after the removal.
        func report(isPresent: Bool) async {
            await Task { _ = try? await actions.report(worker: name, isPresent: isPresent) }.value
        }
        repeat {
            await report(isPresent: true)
        } while (try? await Task.sleep(for: QueueActions.reporting.interval)) != nil
        await report(isPresent: false)
    }
}
