import Blobs
import BlogModel
import BlogStore
import Pictures
import Semaphores

/// The pictures, videos and sounds of posts and profiles: who may see them, how they are stored, and when they are deleted.
package final class PictureService: BlogService {
    package let database: BlogDatabase
    /// The bytes of pictures.
    package let blobs: any BlobStore
    /// Reads all pictures that people upload.
    let processor: PictureProcessor
    /// Nil without ffmpeg.
    let videos: VideoProcessor?
    let videoCheck: VideoCheck
    /// Files during their upload.
    package let uploads: UploadSpace
    /// How long a picture stays that nothing shows.
    package let looseImageLifetime: TimeSpan
    /// Limits how many pictures are processed at once, because each may take much memory.
    let turns = FairSemaphore.forPictures(permits: 2, waiting: 64)
    /// The same for video, audio and PDFs, which take seconds to store.
    let videoTurns = FairSemaphore.forPictures(permits: 2, waiting: 64)
    /// The same for remote files, which must not keep members' uploads waiting.
    let remoteTurns = FairSemaphore.forPictures(permits: 1, waiting: 64)

    package init(
        database: BlogDatabase, blobs: any BlobStore, processor: PictureProcessor, videos: VideoProcessor?,
        withoutVideo: VideoObstacle = .noProgram, uploads: UploadSpace, looseImageLifetime: TimeSpan
    ) {
        self.database = database
        self.blobs = blobs
        self.processor = processor
        self.videos = videos
        self.uploads = uploads
        self.looseImageLifetime = looseImageLifetime
        videoCheck = VideoCheck(videos, withoutVideo: withoutVideo, pictures: processor, directory: uploads.directory)
    }
}
