import BlogStore
import InputFiles
import Localization
import Pictures
import Semaphores

/// The pictures in an archive that is being imported.
package protocol ImportedPictures: Sendable {
    /// The size of those pictures that the archive contains.
    func byteCount(of pictures: [AccountExport.Picture]) -> Int

    /// - Parameter path: a path from the `AccountExport`.
    func picture(_ path: String) throws(BlogError) -> TemporaryFile
}

extension ImportService {
    /// Adds pictures to an old post as if the user had uploaded them. If a picture cannot be read, its description is added to the text.
    func add(
        _ pictures: [AccountExport.Picture], of archive: (any ImportedPictures)?, to draft: Draft, as user: SignedInUser
    ) async throws -> (Draft, SkippedItems) {
        var (draft, leftOut) = (draft, SkippedItems())
        guard let archive else { return (draft, leftOut) }
        for picture in pictures {
            guard let path = picture.path else { continue }
            do {
                // Mastodon's format has no names of files.
                let name = picture.name ?? (path.hasSuffix(".pdf") ? path : nil)
                let image = try await bring(
                    path, named: name, of: archive, for: .post, description: picture.description, as: user)
                _ = await self.pictures.processed(image.id, within: .seconds(12 * 3_600))
                try Task.checkCancellation()
                try await self.pictures.checkProcessed([image.id])
                if let focus = picture.focus { try await self.pictures.focus(image.id, on: focus, as: user) }
                draft.details.attachments.append(image)
            } catch let problem as BlogError where problem.kind == .invalid {
                let isSaid = draft.describe(picture)
                leftOut.add("Pictures: \(problem.phrase)", isSaid ? path : "\(path): \(picture.description)")
            }
        }
        return (draft, leftOut)
    }

    /// Uploads a picture. If too many pictures are being uploaded, it waits and tries again, so that no post lacks its pictures.
    private func bring(
        _ path: String, named name: String? = nil, of archive: any ImportedPictures, for use: PictureRequest.Use,
        description: String,
        as user: SignedInUser
    ) async throws -> AttachedPicture {
        let description = String(description.prefix(BlogLimits.pictureDescriptionLength))
        func upload() async throws -> AttachedPicture {
            try await pictureTurns.run {
                try await self.pictures.upload(
                    archive.picture(path), named: name, for: use, description: description, as: user)
            }
        }
        for seconds in [1, 5, 20] {
            do {
                return try await upload()
            } catch let problem as BlogError where [.notReady, .outOfOrder].contains(problem.kind) {
                // Wait longer each time, because the pictures of other people come first.
                try await Task.sleep(for: .seconds(seconds))
            }
        }
        return try await upload()
    }

    /// Adds the avatar and header if the user has none here yet.
    func completePictures(of export: AccountExport, from archive: any ImportedPictures, as user: SignedInUser)
        async throws
    {
        let old = try await database.currentAccount(user.name)?.profile ?? user.account.profile
        var new = old
        if old.avatar == nil, let path = export.avatar {
            new.avatar = try await bring(
                path, of: archive, for: .avatar, description: export.avatarDescription, as: user
            ).id
        }
        if old.header == nil, let path = export.header {
            new.header = try await bring(
                path, of: archive, for: .header, description: export.headerDescription, as: user
            ).id
        }
        if new != old { _ = try await accounts.update(new, of: user) }
    }
}

extension Draft {
    /// Adds the description of a picture that cannot be imported to the message.
    /// - Returns: false if the message would be too long.
    mutating func describe(_ picture: AccountExport.Picture) -> Bool {
        guard !picture.description.isEmpty else { return true }
        let described = ImportPlan.message(message, describing: [picture])
        guard PostRules.problem(message: described) == nil else { return false }
        message = described
        return true
    }
}
