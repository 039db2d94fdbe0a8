import Federation
import TupleSpace

/// The numbers that a profile shows to everybody.
package struct AccountCounts: Equatable, Sendable {
    package var posts = 0
    package var following = 0
    package var followers = 0
    package var lastPost: TupleID?
}
