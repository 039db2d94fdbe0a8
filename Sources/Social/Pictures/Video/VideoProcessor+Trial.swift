import InputFiles

/// Finds out what ffmpeg can do here by doing it. A program that works in a shell may lack a filter, or fail to start in the sandbox.
extension VideoProcessor {
    private struct TrialFailure: Error, CustomStringConvertible {
        let description: String
    }

    /// Converts a tiny clip. A clip with HDR needs everything that an ordinary one needs, so one trial is usually enough.
    /// - Parameter directory: the place for temporary files.
    /// - Returns: nil if all kinds of video work.
    public func trial(in directory: String) async -> VideoObstacle? {
        guard let hdrFailure = await failure(isHDR: true, in: directory) else { return nil }
        return await failure(isHDR: false, in: directory).map(VideoObstacle.failsTrial) ?? .failsHDRTrial(hdrFailure)
    }

    private func failure(isHDR: Bool, in directory: String) async -> String? {
        do {
            let clip = try await makeClip(isHDR: isHDR, in: directory)
            let report = try await step("ffprobe", input + VideoProbe.arguments, clip, in: directory)
            let probe = try VideoProbe(String(decoding: report.bytes(upTo: 1 << 20), as: UTF8.self))
            guard probe.hasSound, probe.isHDR == isHDR else { return "ffprobe misread the clip" }
            _ = try await step("ffmpeg", ffmpegArguments(probe.converting + encoder), clip, in: directory)
            return nil
        } catch { return "\(error)" }
    }

    /// Encodes two grey frames. The same bytes serve as their sound.
    private func makeClip(isHDR: Bool, in directory: String) async throws -> TemporaryFile {
        let raw = try TemporaryFile([UInt8](repeating: 128, count: 2 * 64 * 64 * 3 / 2), in: directory)
        let colours = "setparams=color_trc=arib-std-b67:color_primaries=bt2020:colorspace=bt2020nc"
        let inputs =
            "-f rawvideo -pixel_format yuv420p -video_size 64x64 -i /proc/self/fd/0 -f s16le -ar 48000 -i /proc/self/fd/0"
        let options =
            "-nostdin -v error \(inputs) \(isHDR ? "-vf \(colours)" : "") -c:v libx264 -threads 1 -c:a aac -f mov"
        return try await step(
            "ffmpeg", options.split(separator: " ").map(String.init) + Self.output, raw, in: directory)
    }

    /// - Throws: the program's own words if it fails.
    private func step(
        _ name: String, _ arguments: [String], _ file: TemporaryFile, in directory: String
    ) async throws -> TemporaryFile {
        let (output, status, errors) = try await launch(name, arguments, file, in: directory)
        guard status != 0 || output.byteCount == 0 else { return output }
        let words = String(errors.prefix(300)).debugDescription
        throw TrialFailure(
            description: "\(name) \(PictureProcess.ending(status, [])), \(words)\(Self.hint(for: status))")
    }
}
