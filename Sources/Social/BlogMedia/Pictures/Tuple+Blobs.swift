import Blobs
import TupleSpace

extension Tuple {
    /// The blobs that the tuple refers to. Each map in it, at any depth, names one if its entry `blob` has 64 hexadecimal digits.
    package var blobs: Set<BlobID> {
        var found: Set<BlobID> = []
        for field in fields { field.addBlobs(to: &found) }
        return found
    }
}

extension Value {
    fileprivate func addBlobs(to found: inout Set<BlobID>) {
        switch self {
        case .list(let values):
            for value in values { value.addBlobs(to: &found) }
        case .map(let entries):
            for entry in entries {
                if entry.key == "blob", case .string(let text) = entry.value, let id = BlobID(text) {
                    found.insert(id)
                } else {
                    entry.value.addBlobs(to: &found)
                }
            }
        default: break
        }
    }
}
