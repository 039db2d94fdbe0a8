import Foundation
import Repository

/// A file of `Tests/Social/PicturesTests/Samples`.
func samplePicture(_ name: String) throws -> [UInt8] {
    Array(try Data(contentsOf: Repository.url("Tests/Social/PicturesTests/Samples/\(name)")))
}

/// A GIF of one colour. All its bytes are letters, so that it also stands in the text of a form.
func smallGIF(width: UInt8 = 2, height: UInt8 = 3) -> String {
    let size: [UInt8] = [width, 0, height, 0]
    let picture = [0x2c, 0, 0, 0, 0] + size + [0, 2, 2, 0x44, 1, 0, 0x3b]
    return "GIF89a" + String(decoding: size + [0, 0, 0] + picture, as: UTF8.self)
}
