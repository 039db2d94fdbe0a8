// JPEG files consist of segments, each after a marker: ITU T.81, annex B.

extension PictureFile {
    static func measureJPEG(_ file: Bytes) -> (Int, Int)? {
        var size: (Int, Int)?
        forEachSegment(file) { marker, place in
            guard JPEGBlocks.isFrame(marker) else { return true }
            if let height = file.big(place.lowerBound + 5, 2), let width = file.big(place.lowerBound + 7, 2) {
                size = (width, height)
            }
            return false
        }
        return size
    }

    static func cleanedJPEG(_ file: Bytes, _ orientation: inout UInt8) throws(PictureError) -> [UInt8] {
        var kept: [UInt8] = [0xff, 0xd8]
        var blocks = JPEGBlocks()
        let hasEnd = try forEachSegment(file) { marker, place throws(PictureError) in
            try blocks.read(marker, file, place)
            switch marker {
            case 0xe1:
                if file.text(place.lowerBound + 4, 4) == "Exif",
                    let exif = orientationOnly(file.bytes[place].dropFirst(10), &orientation)
                {
                    kept += [0xff, 0xe1, 0, UInt8(8 + exif.count)] + Array("Exif\0\0".utf8) + exif
                }
            // Keep colour profiles. Other segments of this kind say where further pictures are.
            case 0xe2: if file.text(place.lowerBound + 4, 11) == "ICC_PROFILE" { kept += file.bytes[place] }
            // Drop comments, and notes of other programs. 0xee stays: it says how colours are coded.
            case 0xfe, 0xe3...0xed, 0xef: break
            default: kept += file.bytes[place]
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
        var place = 2
        while let mark = file.big(place, 2), mark != 0xffd9 {
            // This is padding before a marker, or something that decoders skip.
            if mark == 0xffff || mark >> 8 != 0xff {
                place += 1
                continue
            }
            let marker = UInt8(mark & 0xff)
            // These markers have no segment.
            if marker <= 1 || (0xd0...0xd8).contains(marker) {
                place += 2
                continue
            }
            guard let length = file.big(place + 2, 2), length >= 2, place + 2 + length <= file.count else {
                return false
            }
            var end = place + 2 + length
            if marker == 0xda { end = endOfScan(file.bytes, from: end) }
            guard try visit(marker, place..<end) else { return true }
            place = end
        }
        return place + 2 <= file.count
    }

    private static func endOfScan(_ bytes: [UInt8], from start: Int) -> Int {
        var place = start
        while place + 1 < bytes.count {
            if bytes[place] == 0xff {
                switch bytes[place + 1] {
                // These are the byte 0xff itself, restart markers, and padding.
                case 0, 0xd0...0xd7, 0xff: break
                default: return place
                }
            }
            place += 1
        }
        return bytes.count
    }
}
