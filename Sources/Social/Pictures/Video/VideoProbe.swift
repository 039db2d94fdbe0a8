/// What ffprobe reports about a file. A file may have taken ffprobe over, so all numbers are checked.
public struct VideoProbe: Sendable {
    struct Stream: Sendable {
        var index: Int
        fileprivate var fields: [Substring: Substring] = [:]

        subscript(name: Substring) -> Substring { fields[name] ?? "" }

        /// Zero if the field is missing or absurd.
        func number(_ name: Substring) -> Int { Int32(self[name]).map(Int.init) ?? 0 }

        /// The seconds from the first packet to the last, as the file states them. Matroska states the end instead.
        var statedSeconds: Double? {
            let end = self["DURATION"].split(separator: ":").compactMap { Double($0) }
            return Double(self["duration"]) ?? (end.count == 3 ? span(to: (end[0] * 60 + end[1]) * 60 + end[2]) : nil)
        }

        /// A part of a longer recording begins later than at zero.
        func span(to end: Double) -> Double {
            let start = Double(self["start_time"]) ?? 0
            return start > 0 && start < end ? end - start : end
        }

        var packets: Int { number("nb_read_packets") }
        var isHDR: Bool { ["smpte2084", "arib-std-b67"].contains(self["color_transfer"]) }
    }

    static let arguments = [
        "-count_packets", "-of", "flat", "-show_entries",
        "format=format_name,start_time,duration,bit_rate:stream_tags=DURATION:stream_disposition=attached_pic:stream_side_data=rotation:stream=codec_type,codec_name,width,height,"
            + "sample_aspect_ratio,pix_fmt,color_transfer,field_order,channels,nb_read_packets,start_time,duration",
    ]

    /// The first stream of each kind. All others are dropped, because data tracks can hold locations.
    let video: Stream?
    let audio: Stream?
    private let container: Substring
    /// The bits per second of the whole file; zero if unknown.
    let bitRate: Int
    public private(set) var milliseconds = 1
    /// Recordings by browsers do not state their duration, and that of MP3 and AAC may be a guess.
    let statesDuration: Bool
    /// False if a copy of the streams would be flawed, whatever their codecs are.
    var canBeCopied = true

    public var hasVideo: Bool { video != nil }
    public var hasSound: Bool { audio != nil }
    public var isHDR: Bool { video?.isHDR ?? false }
    public var frames: Int { video?.packets ?? 0 }
    public var frameRate: Int { frames * 1_000 / milliseconds }

    /// The size on a screen: upright, and with square pixels. Zero for audio.
    public var size: (width: Int, height: Int) {
        guard let video else { return (0, 0) }
        var (width, height) = (video.number("width"), video.number("height"))
        let shape = video["sample_aspect_ratio"].split(separator: ":").compactMap { UInt16($0).map(Int.init) }
        if shape.count == 2, !shape.contains(0) { width = max(1, width * shape[0] / shape[1]) }
        return abs(video.number("rotation")) % 180 == 90 ? (height, width) : (width, height)
    }

    /// Whether a conversion takes only a moment: at most a minute, with the pixels of 30 frames in Full HD.
    var isBrief: Bool {
        milliseconds <= 60_000
            && frames * (video.map { $0.number("width") * $0.number("height") } ?? 0) <= 30 * 1_920 * 1_080
    }

    /// Whether all browsers play the streams as they are.
    public var isPlayable: Bool {
        guard canBeCopied else { return false }
        if let audio, !["aac", "mp3"].contains(audio["codec_name"]) { return false }
        guard let video else { return true }
        return video["codec_name"] == "h264" && ["yuv420p", "yuvj420p"].contains(video["pix_fmt"]) && !video.isHDR
            && ["progressive", "unknown"].contains(video["field_order"]) && frameRate <= VideoLimits.frameRate
            && video.number("width") * video.number("height") <= VideoLimits.copiedPixels
            // Older containers lack the times that MP4 needs.
            && ["mov", "matroska"].contains(container.prefix { $0 != "," })
    }

    /// - Parameter report: lines such as `streams.stream.0.width=640`.
    init(_ report: String) throws(VideoError) {
        var format = Stream(index: 0)
        var streams: [Int: Stream] = [:]
        for line in report.split(separator: "\n") {
            let sides = line.split { $0 == "=" || $0 == "\"" }
            guard sides.count == 2, case let path = sides[0].split(separator: "."), let name = path.last else {
                continue
            }
            if path[0] == "format" {
                format.fields[name] = sides[1]
            } else if path[0] == "streams", path.count > 3, let index = UInt8(path[2]).map(Int.init) {
                streams[index, default: Stream(index: index)].fields[name] = sides[1]
            }
        }
        let all = streams.values.sorted { $0.index < $1.index }
        video = all.first { $0["codec_type"] == "video" && $0.number("attached_pic") == 0 }
        // Phones add spatial audio that ffmpeg does not know.
        let sounds = all.filter { $0["codec_type"] == "audio" && $0.packets > 0 }
        audio = sounds.first { $0["codec_name"] != "unknown" } ?? sounds.first
        (container, bitRate) = (format["format_name"], format.number("bit_rate"))
        // A stream whose data is in another file has no packets.
        guard let main = video ?? audio, main.packets > 0,
            ![video, audio].contains(where: { $0?["codec_name"] == "unknown" })
        else { throw .unreadable }
        var seconds = Double(format["duration"]) ?? 0
        // The container's duration also covers the streams that are dropped.
        let stated = [video, audio].compactMap { $0 }.map { $0.statedSeconds ?? 0 }
        if stated.allSatisfy({ $0 > 0 }) {
            seconds = min(seconds, stated.max() ?? seconds)
        } else if container.hasPrefix("matroska") {
            seconds = format.span(to: seconds)
        }
        statesDuration = seconds > 0 && !["mp3", "aac", "amr"].contains(container)
        try setDuration(seconds)
        guard let video else { return }
        guard video.number("width") > 0, video.number("height") > 0 else { throw .unreadable }
        guard video.number("width") * video.number("height") <= VideoLimits.pixels else { throw .tooManyPixels }
    }

    var packetArguments: [String] {
        ["-select_streams", "\((video ?? audio)?.index ?? 0)", "-of", "csv", "-show_entries", "packet=pts_time,flags"]
    }

    /// - Parameter packets: lines such as `packet,0.040000,K_`, for the main stream.
    mutating func read(packets: [UInt8]) throws(VideoError) {
        var keyframe = -Double.infinity
        var start = Double.infinity
        var end = 0.0
        var discarded = 0
        for line in packets.split(separator: UInt8(ascii: "\n")) {
            let fields = line.split(separator: UInt8(ascii: ","))
            guard fields.count >= 3, let time = Double(String(decoding: fields[1], as: UTF8.self)) else { continue }
            if fields[2].contains(UInt8(ascii: "K")) { keyframe = time }
            if fields[2].contains(UInt8(ascii: "D")) { discarded += 1 }
            // Seeking in an open GOP needs the SEI messages that remuxing removes.
            if time < keyframe { canBeCopied = false }
            (start, end) = (min(start, time), max(end, time))
        }
        // Lossless editors only hide what the author has cut off. AAC always begins with a few hidden packets.
        if discarded > (hasVideo ? 0 : 3) { canBeCopied = false }
        if !statesDuration, end > max(0, start) { try setDuration(end - max(0, start)) }
    }

    private mutating func setDuration(_ seconds: Double) throws(VideoError) {
        guard seconds < Double((hasVideo ? VideoLimits.videoMinutes : VideoLimits.audioMinutes) * 60 + 1) else {
            throw .tooLong
        }
        milliseconds = Int(max(1, seconds * 1_000))
    }
}
