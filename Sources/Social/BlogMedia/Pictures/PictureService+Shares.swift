import Blobs
import BlogModel
import Localization

// All servers store all pictures, so they must fit on the smallest disk. No user may have more than the free space that
// is left for all others: a single user gets up to half of the space, and the next one can still upload. The last part
// is for moderators and admins, who must be able to post and clean up.
extension PictureService {
    /// The number of bytes that are left for users' pictures; nil if no server has measured it yet.
    package var pictureRoom: UInt64? { blobs.room.map { $0 - min($0, BlogLimits.pictureBytesForStaff) } }

    /// - Throws: `noRoom` if the user may not store this many more bytes.
    func checkRoom(for bytes: Int, of user: SignedInUser) throws(BlogError) {
        guard let allowance = allowance(of: user), bytes > allowance else { return }
        guard user.role < .moderator, let room = pictureRoom, room >= bytes else {
            throw BlogError(
                .noRoom, "The disk of a server is nearly full, so nobody can add pictures now. Tell an admin.")
        }
        throw BlogError(
            .noRoom,
            "Your pictures take up \(PictureUsage.megabytes(pictureUsage(of: user.name).bytes)) MB, and nobody can use more than is left for everybody else: \(PictureUsage.megabytes(Int(clamping: room))) MB. Delete posts with pictures that you no longer need. After an hour, their space is free again."
        )
    }

    /// The same check for an archive, before anything is imported.
    package func checkRoom(forArchive bytes: Int, of user: SignedInUser) throws(BlogError) {
        guard let allowance = allowance(of: user), bytes > allowance else { return }
        throw BlogError(
            .noRoom,
            "The pictures in this archive take up \(PictureUsage.megabytes(bytes)) MB, and you have room for \(PictureUsage.megabytes(allowance)) MB. Nothing was imported. Ask an admin to make room, or delete posts with pictures that you no longer need."
        )
    }

    /// The number of bytes that the user may still store; nil if unknown.
    private func allowance(of user: SignedInUser) -> Int? {
        if user.role >= .moderator { return blobs.room.map { Int(clamping: $0) } }
        return pictureRoom.map { max(0, Int(clamping: $0) - pictureUsage(of: user.name).bytes) }
    }
}
