/// The names in certificates.
public enum HostPattern {
    /// Whether a certificate's name covers a host name. As in browsers, `*` stands for one label.
    public static func covers(_ certified: String, _ name: String) -> Bool {
        let certified = certified.lowercased()
        guard certified.hasPrefix("*.") else { return certified == name }
        return name.firstIndex(of: ".").map { name[$0...] == certified.dropFirst() } ?? false
    }
}
