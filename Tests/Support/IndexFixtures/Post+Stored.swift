import TupleSpace

@testable import BlogModel

extension Post {
    /// Makes this a post that was read from a full tuple.
    mutating func store(in tuple: TupleID, for audience: Audience) {
        (storage, self.audience) = (.full(tuple), audience)
    }
}
