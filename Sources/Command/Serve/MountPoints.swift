import Foundation

/// The mount points that /etc/fstab lists, and what is mounted now. This shows whether a directory is empty only because its disk is missing.
struct MountPoints {
    private struct Mount {
        var device: String
        /// The mounted directory's path within the device's file system.
        var root: String
        var point: String
        /// Whether this is a subvolume of btrfs. Its file system may be mounted at `/`, too, so that the subvolume has the same path there.
        var isSubvolume: Bool
    }

    private let expected: [String]
    private let mounts: [Mount]

    /// - Parameters:
    ///   - table: the contents of /etc/fstab (fstab(5)).
    ///   - mounts: the contents of /proc/self/mountinfo (proc(5)).
    init(table: String, mounts: String) {
        expected = table.split(separator: "\n").compactMap { line in
            let fields = line.split(whereSeparator: \.isWhitespace).map(String.init)
            guard fields.count > 2, !fields[0].hasPrefix("#"), fields[1].hasPrefix("/"), fields[1] != "/" else {
                return nil
            }
            return UserDirectories.real(Self.plain(fields[1]))
        }
        self.mounts = mounts.split(separator: "\n").compactMap { line in
            let fields = line.split(separator: " ").map(String.init)
            guard fields.count > 4 else { return nil }
            let isSubvolume = fields.last?.split(separator: ",").contains("subvol=\(fields[3])") ?? false
            return Mount(
                device: fields[2], root: Self.plain(fields[3]), point: Self.plain(fields[4]), isSubvolume: isSubvolume)
        }
    }

    /// The mount points of this machine.
    static var current: MountPoints {
        MountPoints(table: SystemFile.text("/etc/fstab"), mounts: SystemFile.text("/proc/self/mountinfo"))
    }

    /// The mount point that contains the path and where nothing is mounted; nil if there is none.
    func missing(above path: String) -> String? {
        let path = UserDirectories.real(path)
        return expected.first { Self.contains($0, path) && !isMounted($0) }
    }

    /// Whether another file system begins at this path. systemd also mounts the directories of a service at their own places. Such a mount leads to
    /// the same directory as without it.
    private func isMounted(_ point: String) -> Bool {
        if mounts.last(where: { $0.point == point })?.isSubvolume == true { return true }
        let parent = UserDirectories.parent(point)
        guard let own = location(of: point), let above = location(of: parent) else { return false }
        return own != (above.device, Self.join(above.path, UserDirectories.name(point)))
    }

    /// The device of a directory, and its path within the device's file system.
    private func location(of path: String) -> (device: String, path: String)? {
        // Later mounts cover earlier ones.
        let mount = mounts.enumerated().filter { Self.contains($0.element.point, path) }
            .max { ($0.element.point.utf8.count, $0.offset) < ($1.element.point.utf8.count, $1.offset) }?.element
        return mount.map { mount in
            let rest = path.dropFirst(mount.point == "/" ? 1 : mount.point.count + 1)
            return (mount.device, rest.isEmpty ? mount.root : Self.join(mount.root, String(rest)))
        }
    }

    private static func join(_ directory: String, _ name: String) -> String {
        (directory == "/" ? "" : directory) + "/" + name
    }

    private static func contains(_ directory: String, _ path: String) -> Bool {
        directory == "/" || path == directory || path.hasPrefix(directory + "/")
    }

    /// Replaces the codes of spaces, tabs, line ends and backslashes.
    private static func plain(_ text: String) -> String {
        [("\\040", " "), ("\\011", "\t"), ("\\012", "\n"), ("\\134", "\\")].reduce(text) {
            $0.replacing($1.0, with: $1.1)
        }
    }
}
