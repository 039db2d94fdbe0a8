/// The output options with which ffmpeg makes a file for all browsers.
extension VideoProbe {
    var isMP3: Bool { video == nil && audio?["codec_name"] == "mp3" }

    /// Keeps the streams and the rotation. Some cameras write their location into SEI messages, which have the type 6.
    var remuxing: [String] {
        selection + ["-c", "copy"] + (hasVideo ? ["-bsf:v", "filter_units=remove_types=6"] : [])
            + (isMP3 ? ["-f", "mp3"] : mp4)
    }

    /// Makes H.264 and AAC, at a rate that fits the limit of bytes.
    var converting: [String] {
        let bitsPerSecond = VideoLimits.bytes * 8 * 900 / (milliseconds + 2_000)
        // A voice message gains nothing from many times its own rate.
        let useful = bitRate > 0 ? min(160_000, max(32_000, 2 * bitRate)) : 160_000
        let soundRate = min(useful, hasVideo ? bitsPerSecond / 4 : bitsPerSecond)
        var arguments = selection + ["-max_error_rate", "0.05"]
        if let audio {
            arguments += [
                "-c:a", "aac", "-b:a", "\(soundRate)", "-ar", "48000", "-ac", audio.number("channels") == 1 ? "1" : "2",
            ]
        }
        guard let video else { return arguments + mp4 }
        let rate = min(6_000_000, bitsPerSecond - soundRate)
        var filters = ["tt", "bb", "tb", "bt"].contains(video["field_order"]) ? ["yadif"] : []
        if frameRate > VideoLimits.frameRate { filters.append("fps=\(VideoLimits.frameRate / 2)") }
        filters.append(scaling(toArea: 1_920 * 1_080))
        if video.isHDR {
            // The white of ordinary video is at 203 cd/m² (ITU-R BT.2408). Mobius keeps darker colours, and compresses the highlights.
            filters += [
                "setparams=color_trc=\(video["color_transfer"]):color_primaries=bt2020:colorspace=bt2020nc",
                "zscale=t=linear:npl=203", "format=gbrpf32le",
                "zscale=p=bt709",
                "tonemap=mobius:desat=0:peak=5", "zscale=t=bt709:m=bt709:r=tv",
            ]
            arguments += ["-color_primaries", "bt709", "-color_trc", "bt709", "-colorspace", "bt709"]
        }
        return arguments + [
            "-vf", (filters + ["format=yuv420p"]).joined(separator: ","), "-fps_mode", "vfr", "-c:v", "libx264",
            "-preset", "veryfast", "-crf", "23",
            "-maxrate", "\(rate)", "-bufsize", "\(2 * rate)",
        ] + mp4
    }

    /// Takes one frame. Many videos begin in black, so it is not the very first.
    func poster(isFirstFrame: Bool) -> [String] {
        [
            "-ss", "\(isFirstFrame ? 0 : min(300, milliseconds / 4))ms", "-frames:v", "1", "-vf",
            // JPEG has the colours of BT.601, and most HD video those of BT.709.
            scaling(toArea: 1_280 * 720, ":out_color_matrix=bt601"), "-c:v", "mjpeg", "-q:v", "3",
            "-threads", "1", "-f", "image2pipe",
        ]
    }

    private var selection: [String] {
        [video, audio].compactMap { $0 }.flatMap { ["-map", "0:\($0.index)"] } + [
            "-map_metadata", "-1", "-map_chapters", "-1", "-fflags", "+bitexact",
        ]
    }

    /// The index comes first, so that playing begins before the file has arrived.
    private var mp4: [String] { ["-movflags", "+faststart", "-f", hasVideo ? "mp4" : "ipod"] }

    /// H.264 needs even sides.
    private func scaling(toArea area: Int, _ options: String = "") -> String {
        let (width, height) = (Double(size.width), Double(size.height))
        let factor = min(1, (Double(area) / (width * height)).squareRoot())
        let sides = [width, height].map { max(2, Int(($0 * factor).rounded()) & ~1) }
        return "scale=\(sides[0]):\(sides[1])\(options),setsar=1"
    }
}
