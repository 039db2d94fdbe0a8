import Blobs
import InputFiles

/// The bytes of a blob in a file without a name.
struct BlobFile: OpenBlob {
    let file: TemporaryFile

    var byteCount: Int { file.byteCount }

    func read(at offset: Int, upTo count: Int) async throws(BlobFailure) -> [UInt8] {
        do throws(InputError) {
            return try file.read(at: offset, upTo: count)
        } catch {
            throw BlobFailure(.unavailable, "This server cannot read its cached copy from the object store: \(error).")
        }
    }
}
