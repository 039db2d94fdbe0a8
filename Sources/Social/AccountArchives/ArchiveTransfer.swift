import Localization
import Microblog

extension ImportService {
    /// Imports uploaded data, with the pictures of an archive.
    /// - Parameter progress: called with the finished and the total amount, first for unpacking and then for the posts.
    /// - Returns: the result without the entries that were left out during the upload.
    package func importData(
        _ upload: ImportedData, as user: SignedInUser, progress: @escaping @Sendable (Int, Int) -> Void = { _, _ in }
    ) async throws -> AccountImport {
        var export = upload.export
        var archive: AccountArchive?
        if let packed = upload.packed {
            await pictures.checkVideo()
            let opened = try await AccountArchive.open(packed, takesVideo: pictures.takesVideo, progress)
            export = opened.export
            archive = opened
        }
        export.limit(to: upload.widest)
        var unread = upload.leftOut
        if let archive { unread.add(archive.leftOut) }
        var result = try await importData(export, from: archive, unread: unread, as: user, progress: progress)
        guard var leftOut = archive?.leftOut else { return result }
        leftOut.add(result.leftOut)
        result.leftOut = leftOut
        return result
    }
}

extension ExportService {
    package func archive(of user: SignedInUser, _ links: SiteLinks) async throws -> OutgoingArchive {
        OutgoingArchive(try await export(of: user), of: user.name, links, self)
    }

    /// The same for an owner who has no session. The caller has to check the rights.
    package func archive(of user: Account, _ links: SiteLinks) async throws -> OutgoingArchive {
        OutgoingArchive(try await export(of: user), of: user.name, links, self)
    }

    /// The same without the titles of groups, direct messages, and published posts of private topics. The caller has to check the rights, and log this.
    package func archiveForAdmin(of user: Account, _ links: SiteLinks) async throws -> OutgoingArchive {
        var export = try await export(of: user)
        export.groups = []
        export.posts.removeAll { $0.visibility == .direct }
        export.scheduled.removeAll { $0.visibility == .direct }
        return OutgoingArchive(export, of: user.name, links, self)
    }
}
