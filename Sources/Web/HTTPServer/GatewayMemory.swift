/// The limits of the HTTP interfaces that follow from a server's memory.
package struct GatewayMemory: Sendable {
    /// Bytes for the requests that are being answered. See `RequestMemory`.
    package var requestBytes: Int
    /// Bytes for the buffers of all connections. See `OpenConnections`.
    package var bufferBytes: Int
    package var connections: Int
    /// Large responses that are made at the same time. Each can take about 100 MiB.
    package var largeResponses: Int
    /// The largest estimated size of an account's export.
    package var exportBytes: Int
    package var caches: CacheSizes

    /// - Parameter bytes: the server's memory.
    package init(bytes: Int = 4 << 30) {
        requestBytes = max(32 << 20, bytes / 8)
        bufferBytes = max(32 << 20, bytes / 16)
        connections = min(GatewayLimits.connections, max(2_048, bytes / (64 << 10)))
        largeResponses = max(1, bytes >> 30)
        exportBytes = max(64 << 20, bytes / 6)
        caches = CacheSizes(memory: bytes)
    }
}
