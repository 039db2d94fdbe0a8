extension PictureFile {
    /// Exif 2.32 with nothing but the orientation: tag 0x0112 of the first directory.
    /// - Returns: nil if the picture is upright.
    static func orientationOnly(_ exif: ArraySlice<UInt8>, _ orientation: inout UInt8) -> [UInt8]? {
        let file = Bytes(Array(exif))
        let isLittle = file.text(0, 2) == "II"
        func number(_ offset: Int, _ count: Int) -> Int? {
            isLittle ? file.little(offset, count) : file.big(offset, count)
        }
        guard let directory = number(4, 4), let count = number(directory, 2),
            let entry = (0..<min(count, 64)).first(where: { number(directory + 2 + $0 * 12, 2) == 0x0112 }),
            let side = number(directory + 10 + entry * 12, 2), (2...8).contains(side)
        else { return nil }
        orientation = UInt8(side)
        return Array("MM\0*".utf8) + [
            0, 0, 0, 8, 0, 1, 0x01, 0x12, 0, 3, 0, 0, 0, 1, 0, orientation, 0, 0, 0, 0, 0, 0,
        ]
    }
}
