import Gateways
import Microblog
import Pictures

extension ServePlan {
    /// Sets up the processes for pictures and video, and says what a small server turns off.
    /// - Parameter memory: in bytes.
    mutating func configureMedia(memory: UInt64) {
        let budget = MediaBudget(mebibytes: Int(memory >> 20))
        if let notice = budget.notice { log.say(notice) }
        // The path leads to this very program, even if another version has been installed in its place.
        let program = "/proc/self/exe"
        gateway.microblog.pictures = PictureProcessor(.program(program), budget: budget) { [log] in log.warn($0) }
        gateway.microblog.videos = VideoProcessor(launcher: program, budget: budget) { [log] in log.warn($0) }
        gateway.microblog.withoutVideo = budget.allowsVideo ? .noProgram : .tooLittleMemory
        if budget.allowsVideo, gateway.microblog.videos == nil { log.say("\(VideoObstacle.noProgram)") }
    }
}
