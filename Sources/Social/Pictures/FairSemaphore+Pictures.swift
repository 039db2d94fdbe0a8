import Semaphores

extension FairSemaphore {
    /// Limits work on pictures or videos. A full queue is `PictureError.busy`.
    public static func forPictures(permits: Int, waiting: Int) -> FairSemaphore {
        let busy = PictureError.busy("Too many pictures come in at this moment. Try again in a minute.")
        return FairSemaphore(permits: permits, queueLimit: QueueLimit(waiting, error: busy))
    }
}
