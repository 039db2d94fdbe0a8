/// Finds something at other instances by one fetch after another. It holds no socket, so the caller fetches.
///
///     var step = search.begin(known)
///     while case .fetch(let fetch) = step { step = search.resume(await client.get(fetch, at: site), known) }
package protocol DocumentSearch: Sendable {
    associatedtype Found: Sendable

    mutating func begin(_ known: some KnownState) -> SearchStep<Found>
    mutating func resume(_ result: FetchResult, _ known: some KnownState) -> SearchStep<Found>
}

package enum SearchStep<Found: Sendable>: Sendable {
    case fetch(Fetch)
    case found(Found)
    /// There is no such thing, or this site may not have it.
    case nothing
    /// An instance was unreachable.
    case silence
}
