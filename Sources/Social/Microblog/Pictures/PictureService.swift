import Blobs
import Pictures

/// The pictures, videos and sounds of posts and profiles: who may see them, how they are stored, and when they are deleted.
///
/// This is a class because other services contain it, and a struct would be copied several times for each post.
package final class PictureService: BlogService {
    let database: BlogDatabase
    /// The bytes of pictures.
    let blobs: any BlobStore
    /// Reads all pictures that people upload.
    let processor: PictureProcessor
    /// Nil without ffmpeg.
    let videos: VideoProcessor?
    /// Files during their upload.
    package let uploads: UploadSpace
    /// How long a picture stays that nothing shows.
    let looseImageMilliseconds: UInt64
    /// Limits how many pictures are processed at once, because each may take much memory.
    let turns = ConcurrencyLimit(2, waiting: 64)
    /// The same for video and audio, which take seconds to store.
    let videoTurns = ConcurrencyLimit(2, waiting: 64)

    init(
        database: BlogDatabase, blobs: any BlobStore, processor: PictureProcessor, videos: VideoProcessor?,
        uploads: UploadSpace, looseImageMilliseconds: UInt64
    ) {
        (self.database, self.blobs, self.processor, self.videos) = (database, blobs, processor, videos)
        (self.uploads, self.looseImageMilliseconds) = (uploads, looseImageMilliseconds)
    }
}
