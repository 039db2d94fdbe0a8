extension Array {
    /// The elements in slices of this size, for work that must not fill one transaction or hold the index's lock for long.
    func batches(of size: Int) -> [ArraySlice<Element>] {
        stride(from: 0, to: count, by: size).map { self[$0..<Swift.min($0 + size, count)] }
    }
}
