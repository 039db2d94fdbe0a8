/// The size of each of a server's caches, in bytes. Together they take an eighth of its memory, from 28 to 224 MiB.
package struct CacheSizes: Sendable {
    package static let full = CacheSizes(memory: .max)

    /// 1 MiB in a server with enough memory.
    private let unit: Int

    /// - Parameter memory: the server's memory, in bytes.
    package init(memory: Int) { unit = min(max(memory / 8 / 224, 128 << 10), 1 << 20) }

    package var index: Int { 128 * unit }
    /// Each of two caches of whole responses for visitors: pages and the Mastodon API.
    package var responses: Int { 8 * unit }
    package var renderedPosts: Int { 24 * unit }
    /// Each of two caches of JSON for apps: posts, and accounts without their counts.
    package var entities: Int { 16 * unit }
    package var wholeAccounts: Int { 8 * unit }
    package var avatars: Int { 4 * unit }
    package var signers: Int { 8 * unit }
    package var fetchedDocuments: Int { 4 * unit }
}
