// WebP files consist of chunks, as RIFF describes them: https://developers.google.com/speed/webp/docs/riff_container.

extension PictureFile {
    static func measureWebP(_ file: Bytes) -> (Int, Int)? {
        switch file.text(12, 4) {
        case "VP8 ":
            guard let width = file.little(26, 2), let height = file.little(28, 2) else { return nil }
            return (width & 0x3fff, height & 0x3fff)
        case "VP8L":
            guard let bits = file.little(21, 4) else { return nil }
            return (bits & 0x3fff + 1, bits >> 14 & 0x3fff + 1)
        case "VP8X":
            guard let width = file.little(24, 3), let height = file.little(27, 3) else { return nil }
            return (width + 1, height + 1)
        default: return nil
        }
    }

    static func cleanedWebP(_ file: Bytes, _ orientation: inout UInt8) throws(PictureError) -> [UInt8] {
        // Data after this size is no part of the picture.
        guard let size = file.little(4, 4), size >= 4, size + 8 <= file.count, hasPicture(file, 12..<(size + 8)) else {
            throw .damaged
        }
        var kept = Array(file.bytes.prefix(12))
        var offset = 12
        while offset < size + 8, let name = file.text(offset, 4), let length = file.little(offset + 4, 4) {
            let end = offset + 8 + length + length % 2
            if ["VP8 ", "VP8L", "VP8X", "ALPH", "ANIM", "ANMF", "ICCP"].contains(name) {
                kept += file.bytes[offset..<end]
                // Clear the flags for Exif and XMP, which are dropped.
                if name == "VP8X", length > 0 { kept[kept.count - (end - offset) + 8] &= ~0b1100 }
            }
            // Some programs begin Exif as in a JPEG. It counts only if the file's first chunk says that there is any.
            let start = offset + (file.text(offset + 8, 4) == "Exif" ? 14 : 8)
            if name == "EXIF", start <= end, file.text(12, 4) == "VP8X",
                let exif = orientationOnly(file.bytes[start..<end], &orientation)
            {
                kept += Array("EXIF".utf8) + [UInt8(exif.count), 0, 0, 0] + exif
                kept[20] |= 0b1000
            }
            offset = end
        }
        let keptSize = kept.count - 8
        for byte in 0..<4 { kept[4 + byte] = UInt8(keptSize >> (8 * byte) & 0xff) }
        return kept
    }

    /// Whether all chunks in this part of the file are whole, and at least one is a picture.
    /// - Parameter isFrame: whether the part is a frame of an animation.
    private static func hasPicture(_ file: Bytes, _ part: Range<Int>, isFrame: Bool = false) -> Bool {
        var (offset, isFound) = (part.lowerBound, false)
        while offset < part.upperBound {
            // Chunks have an even number of bytes.
            guard let name = file.text(offset, 4), let length = file.little(offset + 4, 4),
                offset + 8 + length + length % 2 <= part.upperBound
            else { return false }
            let data = offset + 8
            switch name {
            case "VP8 ":
                // A key frame, the sign for its beginning, and the size of its first part (RFC 6386, 9.1).
                guard length >= 10, let tag = file.little(data, 3), tag & 1 == 0, file.big(data + 3, 3) == 0x9d012a,
                    10 + tag >> 5 <= length
                else { return false }
                isFound = true
            case "VP8L":
                guard length >= 5, file.big(data, 1) == 0x2f else { return false }
                isFound = true
            case "ANMF":
                guard !isFrame, length >= 16, hasPicture(file, (data + 16)..<(data + length), isFrame: true) else {
                    return false
                }
                isFound = true
            case "VP8X": guard length >= 10 else { return false }
            default: break
            }
            offset = data + length + length % 2
        }
        return isFound
    }
}
