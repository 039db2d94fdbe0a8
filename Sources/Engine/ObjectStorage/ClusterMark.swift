import Sodium

/// An object that tells other clusters who stores pictures in a folder of a bucket.
///
/// Each cluster deletes the pictures that its own posts no longer show. So two clusters in the same folder would delete each other's. As long as a
/// cluster finds the mark of another one, it deletes nothing.
struct ClusterMark: Sendable {
    static let prefix = "starling-cluster-"

    let name: String
    let content: [UInt8]
    /// The SHA-256 of the content.
    var hash: [UInt8] { SHA256.hash(content) }

    /// - Parameter cluster: the cluster's id.
    init(of cluster: String) {
        name = Self.prefix + cluster
        content = Array("The Starling cluster \(cluster) stores pictures in this folder.\n".utf8)
    }

    /// The marks of other clusters among the names of objects, in order.
    func others(among names: [String]) -> [String] {
        names.filter { $0.hasPrefix(Self.prefix) && $0 != name }.sorted()
    }
}
