import Blobs
import ClientProtocol
import TupleSpace

extension BlobStore {
    /// Reads a piece of a blob for an operator's backup.
    func piece(_ request: BlobPieceRequest) async -> Result<BlobPiece, Failure> {
        guard let id = BlobID(bytes: request.hash) else {
            return .failure(Failure(.malformed, "a blob is named by 32 bytes"))
        }
        do throws(BlobFailure) {
            guard let blob = try await open(id) else { return .success(BlobPiece(total: nil, bytes: [])) }
            let bytes = try await blob.read(at: Int(clamping: request.offset), upTo: BlobPiece.maximumBytes)
            return .success(BlobPiece(total: UInt64(blob.byteCount), bytes: bytes))
        } catch {
            // The backup names this picture as missing, and goes on with the others.
            if error == .unreadable { return .success(BlobPiece(total: nil, bytes: [])) }
            return .failure(Failure(error.kind == .diskFull ? .diskFull : .busy, error.description))
        }
    }
}
