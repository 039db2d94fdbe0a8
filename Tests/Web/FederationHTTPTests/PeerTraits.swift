/// The ways in which GoToSocial 0.20 differs from Mastodon. Other programs have some of them, so a seed draws each one separately.
struct PeerTraits: Sendable {
    /// Each actor has only an inbox of its own.
    var lacksSharedInbox = false
    /// The deliveries that an instance takes in five minutes. Further ones get 429 without `Retry-After`.
    var rateLimit: Int?
    /// An activity gets 500 each time if its type, or that of its embedded object, is unknown.
    var failsOnUnknownTypes = false
    /// An actor's key is fetched once. Only an `Update` that this key has signed replaces it. Fetches must be signed, too.
    var keepsFirstKey = false
    /// An `Undo` must name the id of the follow or block. A second `Block` of the same person gets 500.
    var undoesByID = false
    /// The times of edits have no fractions, so several versions of a post can have the same one.
    var hasWholeSeconds = false

    static func drawn(by random: inout SeededChoices) -> PeerTraits {
        PeerTraits(
            lacksSharedInbox: random.isOne(in: 2),
            // The real limit is 300, which a short story would never reach.
            rateLimit: random.isOne(in: 2) ? [4, 12, 30][random.number(below: 3)] : nil,
            failsOnUnknownTypes: random.isOne(in: 2), keepsFirstKey: random.isOne(in: 2),
            undoesByID: random.isOne(in: 2), hasWholeSeconds: random.isOne(in: 2))
    }
}
