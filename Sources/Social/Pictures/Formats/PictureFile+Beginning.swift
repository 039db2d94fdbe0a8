// Kinds of files by their first bytes. Names and types that come with a file may be wrong.

extension PictureFile {
    /// The format by the first bytes; nil if images of this kind are not shown here.
    package static func format(beginning bytes: [UInt8]) -> PictureFormat? {
        let file = Bytes(bytes)
        if bytes.starts(with: [0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0x1a, 0x0a]) { return .png }
        if bytes.starts(with: [0xff, 0xd8]) { return .jpeg }
        if file.text(0, 4) == "GIF8" { return .gif }
        return file.text(0, 4) == "RIFF" && file.text(8, 4) == "WEBP" ? .webp : nil
    }

    /// The brands of HEIC and AVIF that libvips reads (ISO 23008-12, 10.2). Both formats are the same but for the codec.
    private static let heicBrands: Set = ["heic", "heix", "hevc", "heim", "heis", "hevm", "hevs"]
    private static let generalBrands: Set = ["mif1", "msf1"]

    /// The format if it has to be converted; nil for other files.
    static func convertedFormat(beginning bytes: [UInt8]) -> PictureFormat? {
        let file = Bytes(bytes)
        // libvips has this limit for the first box.
        guard let length = file.big(0, 4), length <= 2_048, length % 4 == 0, file.text(4, 4) == "ftyp",
            let brand = file.text(8, 4)
        else { return nil }
        if brand == "avif" { return .avif }
        if heicBrands.contains(brand) { return .heic }
        guard generalBrands.contains(brand) else { return nil }
        // The codec is in the list of further brands.
        let others = stride(from: 16, to: length, by: 4).map { file.text($0, 4) }
        return others.contains("avif") ? .avif : .heic
    }

    /// The reason to refuse a file for which `format(beginning:)` is nil.
    static func refusal(beginning bytes: [UInt8]) -> PictureError {
        if let format = convertedFormat(beginning: bytes) { return .unsupported(format) }
        return isVideoOrSound(beginning: bytes) ? .videoOrSound : .unreadable
    }

    /// - Parameter bytes: at least the first 12 bytes of the file.
    package static func isVideoOrSound(beginning bytes: [UInt8]) -> Bool {
        let file = Bytes(bytes)
        // MP4, QuickTime and their relatives name the type of their first box. So do some pictures: animated AVIF, and raw files of Canon.
        if file.text(4, 4) == "ftyp" {
            return convertedFormat(beginning: bytes) == nil && !["avis", "crx "].contains(file.text(8, 4))
        }
        if ["moov", "mdat", "wide", "free", "skip"].contains(file.text(4, 4)) { return true }
        if ["RIFF", "RF64"].contains(file.text(0, 4)) { return ["AVI ", "WAVE"].contains(file.text(8, 4)) }
        if file.text(0, 4) == "FORM" { return ["AIFF", "AIFC"].contains(file.text(8, 4)) }
        // Ogg, FLAC, MP3 with a title, Flash video, AMR, CAF, MIDI.
        let words = ["OggS", "fLaC", "ID3", "FLV", "#!AMR", "caff", "MThd"]
        // WebM and Matroska, Windows Media, MPEG.
        let signs: [[UInt8]] = [
            [0x1a, 0x45, 0xdf, 0xa3], [0x30, 0x26, 0xb2, 0x75], [0, 0, 1, 0xba], [0, 0, 1, 0xb3],
        ]
        if (words.map { Array($0.utf8) } + signs).contains(where: { bytes.starts(with: $0) }) { return true }
        // A transport stream begins with one of its tables. That of a camcorder has a time before each packet.
        if [0, 4].contains(where: { offset in [0x474000, 0x474011].contains(file.big(offset, 3)) }) { return true }
        // MP3 without a title, and AAC. Some encoders write any number of zeros first.
        let frame = bytes.drop { $0 == 0 }
        return frame.isEmpty && bytes.count >= 12
            || frame.first == 0xff
                && [0xe2, 0xe3, 0xf0, 0xf1, 0xf2, 0xf3, 0xf8, 0xf9, 0xfa, 0xfb].contains(frame.dropFirst().first)
    }
}
