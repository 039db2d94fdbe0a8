/// The limits of each single connection. The limits of the replicated state are in `Limits`.
public enum FrameLimits {
    /// The maximum size of a frame, which is larger than any single request or response. The sender of a longer frame is disconnected.
    public static let frameBytes = 16 << 20
    /// The size at which a sender that collects items begins another frame. So a large frame does not delay others.
    public static let gatheredBytes = 1 << 20
    /// The maximum number of unanswered requests on a connection. A server answers `busy` to further ones.
    public static let requestsPerConnection = 65_536
    public static let tokenBytes = 4_096
    /// The maximum number of servers in a welcome.
    public static let servers = 64
    /// The maximum number of bytes of each name, address and message in a welcome or a refusal.
    public static let textBytes = 1_024
}
