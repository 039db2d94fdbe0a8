import Foundation
import Testing

@testable import starling

@Suite("Data on a disk that is not mounted") struct MountPointsTests {
    private static let table = """
        # <file system> <mount point> <type> <options> <dump> <pass>
        /dev/sda1 / ext4 errors=remount-ro 0 1
        /dev/sda2 none swap sw 0 0
        /dev/sdb1 /srv/starling ext4 nofail 0 2
        /srv/big /mnt/my\\040data none bind 0 0
        """

    private func missing(_ path: String, _ mounts: String...) -> String? {
        let root = "22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw"
        return MountPoints(table: Self.table, mounts: ([root] + mounts).joined(separator: "\n")).missing(above: path)
    }

    @Test("A missing disk is found by /etc/fstab, and only for directories below its mount point")
    func missingDisk() {
        #expect(missing("/srv/starling/a") == "/srv/starling" && missing("/srv/starling") == "/srv/starling")
        #expect(missing("/mnt/my data/a") == "/mnt/my data")
        #expect(missing("/srv/starlings") == nil && missing("/var/lib/starling/a") == nil)
    }

    @Test("A link leads to the missing disk, even if its target is missing, too")
    func links() throws {
        let directory = try TemporaryDirectory()
        let link = "\(directory.path)/link"
        try FileManager.default.createSymbolicLink(atPath: link, withDestinationPath: "/srv/starling/none")
        #expect(missing(link) == "/srv/starling" && missing("\(link)/a") == "/srv/starling")
        try FileManager.default.createSymbolicLink(atPath: "\(directory.path)/circle", withDestinationPath: "circle")
        #expect(missing("\(directory.path)/circle/a") == nil)
    }

    @Test("Without its disk, a server does not start over, even if an interrupted start left folders")
    func noData() throws {
        let directory = try TemporaryDirectory()
        let root = "22 1 8:1 / / rw - ext4 /dev/sda1 rw"
        let mounts = MountPoints(table: "/dev/sdb1 \(directory.path) ext4 nofail 0 2", mounts: root)
        let data = "\(directory.path)/a"
        for _ in 0..<2 {
            let problem = #expect(throws: CLIError.self) { try PlanSource.requireDisk(of: data, mounts) }
            #expect(problem?.exitCode == .failed && problem?.text.contains("`mount \(directory.path)`") == true)
            _ = try directory.write("", to: "a/blobs/x")
        }
        _ = try directory.write("", to: "a/identity")
        var looks = 0
        func look() -> MountPoints {
            looks += 1
            return mounts
        }
        // A disk that hangs must not keep a server with data from starting.
        try PlanSource.requireDisk(of: data, look())
        #expect(looks == 0)
    }

    @Test("The kernel's files are read to their end")
    func longFile() {
        // This process has some hundred mappings.
        #expect(SystemFile.text("/proc/self/maps").utf8.count > 8_192)
    }

    @Test("A mounted disk or folder counts as present")
    func mounted() {
        #expect(missing("/srv/starling/a", "40 22 8:17 / /srv/starling rw - ext4 /dev/sdb1 rw") == nil)
        #expect(missing("/mnt/my data/a", "41 22 8:1 /srv/big /mnt/my\\040data rw - ext4 /dev/sda1 rw") == nil)
    }

    @Test("A subvolume of btrfs may have the same path in its file system")
    func subvolume() {
        let root = "22 1 0:35 /@ / rw - btrfs /dev/sda2 rw,subvolid=256,subvol=/@"
        func missing(_ options: String) -> String? {
            let own = "40 22 0:35 /@/srv/starling /srv/starling rw,relatime - btrfs /dev/sda2 rw,\(options)"
            return MountPoints(table: Self.table, mounts: "\(root)\n\(own)").missing(above: "/srv/starling/a")
        }
        #expect(missing("subvolid=260,subvol=/@/srv/starling") == nil)
        // systemd has mounted a plain folder at its own place.
        #expect(missing("subvolid=256,subvol=/@") == "/srv/starling")
    }

    @Test("A disk is still missing if only systemd has mounted the service's own directory")
    func sandbox() {
        let own = "50 22 8:1 /srv/starling /srv/starling rw - ext4 /dev/sda1 rw"
        #expect(missing("/srv/starling/a", own) == "/srv/starling")
    }
}
