// JPEG files consist of segments, each after a marker: ITU T.81, annex B.

extension PictureFile {
    static func measureJPEG(_ file: Bytes) -> (Int, Int)? {
        var size: (Int, Int)?
        forEachSegment(file) { marker, offset in
            guard JPEGBlocks.isFrame(marker) else { return true }
            if let height = file.big(offset.lowerBound + 5, 2), let width = file.big(offset.lowerBound + 7, 2) {
                size = (width, height)
            }
            return false
        }
        return size
    }

    static func cleanedJPEG(_ file: Bytes, _ orientation: inout UInt8) throws(PictureError) -> [UInt8] {
        var kept: [UInt8] = [0xff, 0xd8]
        var blocks = JPEGBlocks()
        let hasEnd = try forEachSegment(file) { marker, offset throws(PictureError) in
            try blocks.read(marker, file, offset)
            switch marker {
            case 0xe1:
                if file.text(offset.lowerBound + 4, 4) == "Exif",
                    let exif = orientationOnly(file.bytes[offset].dropFirst(10), &orientation)
                {
                    kept += [0xff, 0xe1, 0, UInt8(8 + exif.count)] + Array("Exif\0\0".utf8) + exif
                }
            // Keep colour profiles. Other segments of this kind say where further pictures are.
            case 0xe2: if file.text(offset.lowerBound + 4, 11) == "ICC_PROFILE" { kept += file.bytes[offset] }
            // Drop comments, and notes of other programs. 0xee stays: it says how colours are coded.
            case 0xfe, 0xe3...0xed, 0xef: break
            default: kept += file.bytes[offset]
            }
            return true
        }
        // Some cameras leave out the marker at the end.
        guard hasEnd ? blocks.haveBegun : blocks.areFinished else { throw .damaged }
        return kept + [0xff, 0xd9]
    }

    /// Calls `visit` with each segment until the picture's end, or until it returns false. A scan includes its data. After the end, phones store
    /// films and further pictures.
    /// - Returns: whether the marker for the end was found.
    @discardableResult
    private static func forEachSegment<Problem: Error>(
        _ file: Bytes, _ visit: (UInt8, Range<Int>) throws(Problem) -> Bool
    ) throws(Problem) -> Bool {
        var offset = 2
        while let mark = file.big(offset, 2), mark != 0xffd9 {
            // This is padding before a marker, or something that decoders skip.
            if mark == 0xffff || mark >> 8 != 0xff {
                offset += 1
                continue
            }
            let marker = UInt8(mark & 0xff)
            // These markers have no segment.
            if marker <= 1 || (0xd0...0xd8).contains(marker) {
                offset += 2
                continue
            }
            guard let length = file.big(offset + 2, 2), length >= 2, offset + 2 + length <= file.count else {
                return false
            }
            var end = offset + 2 + length
            if marker == 0xda { end = endOfScan(file.bytes, from: end) }
            guard try visit(marker, offset..<end) else { return true }
            offset = end
        }
        return offset + 2 <= file.count
    }

    private static func endOfScan(_ bytes: [UInt8], from start: Int) -> Int {
        var offset = start
        while offset + 1 < bytes.count {
            if bytes[offset] == 0xff {
                switch bytes[offset + 1] {
                // These are the byte 0xff itself, restart markers, and padding.
                case 0, 0xd0...0xd7, 0xff: break
                default: return offset
                }
            }
            offset += 1
        }
        return bytes.count
    }
}
