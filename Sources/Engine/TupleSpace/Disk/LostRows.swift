// A salvage runs a state whose tuple file lacks some rows. The state still counts them, so that limits decide as they did before the damage.

extension StateMachine {
    /// Whether a row of the tuple file with this id would belong to the state.
    package func needsRow(_ id: UInt64) -> Bool { tuples.disk.isCurrent(id) && tuples.records.place(of: id) == nil }

    /// An image for a full snapshot that counts only the tuples that exist. This reads the whole tuple file.
    package func captureRecounted() -> StateImage {
        var (image, count) = (capture(), 0)
        tuples.forEachRecord { _ in
            count += 1
            return true
        }
        // A full snapshot has only the total, so the shape does not matter.
        image.tuples.disk.add(count - tuples.count, of: .init(space: 0, fields: 0), bytes: 0)
        return image
    }
}
