import Microblog

extension Account {
    /// A remote person's handle, if they have a display name. Anybody on any instance can copy a member's name and picture.
    package var handleBesideName: String? {
        name.isRemote && displayName != nil ? "@" + handle.text.clipped(to: 100) : nil
    }

    /// A form of the person's name, followed by `handleBesideName`.
    package func withHandle(_ shown: String) -> String {
        guard let beside = handleBesideName, shown != handle.text else { return shown }
        return "\(shown) (\(beside))"
    }
}
