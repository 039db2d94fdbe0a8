import CommandArguments

/// Checks that the value of a numeric option is in its range. Nil means that the option is not given.
func checkRange<Number: Comparable>(
    _ option: String, _ value: Number?, in range: ClosedRange<Number>
) throws(ValidationError) {
    guard let value, !range.contains(value) else { return }
    throw ValidationError("\(option) must be \(range.lowerBound) to \(range.upperBound), not \(value)")
}
