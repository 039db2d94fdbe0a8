/// A problem with the object store for pictures, which an operator has to solve.
package enum PictureStoreProblem: Sendable, Equatable {
    /// It cannot be used, for this reason.
    case outOfOrder(String)
    /// Other clusters use the same folder. These are the names of their marks there.
    case shared(marks: [String])
}
