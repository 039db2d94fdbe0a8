import ByteCoding
import IndexRuntime

extension StoredTable: StoredPart {
    var layout: String { "\(Row.self) of \(MemoryLayout<Row>.stride) bytes" }

    func attach(to cache: ChunkCache) {
        precondition(isEmpty, "only an empty table can move to a file")
        self.cache = cache
    }

    // MARK: - Reading

    // Other readers may use the table while the file is read. They may load the same blob, or drop the branch above it.

    func load(branch index: Int) -> Branch {
        let loaded: ContiguousArray<Link> = read(links[index])
        if let known = branches[index] { return known }
        let branch = Branch(loaded, ContiguousArray(repeating: nil, count: loaded.count))
        branches[index] = branch
        cache?.blobsInMemory += 1
        return branch
    }

    func load(chunkAt place: Place) -> Chunk {
        let link = branch(place.branch).links[place.chunk]
        let chunk = Chunk(read(link))
        let branch = branch(place.branch)
        if let known = branch.chunks[place.chunk] { return known }
        branch.chunks[place.chunk] = chunk
        cache?.blobsInMemory += 1
        return chunk
    }

    private func read<Element: BitwiseCopyable>(_ link: Link) -> ContiguousArray<Element> {
        guard let cache else { preconditionFailure("a table without a file has all of its chunks") }
        let bytes = cache.read(link.id, savedIn: link.save, count: Int(link.count) * MemoryLayout<Element>.stride)
        return bytes.withUnsafeBytes { ContiguousArray(copying: $0) }
    }

    func open(_ reader: inout ByteReader) throws(MalformedBytes) {
        count = Int(clamping: try reader.readVarint("number of rows"))
        links = ContiguousArray(copying: try reader.readPrefixed("links"))
        branches = ContiguousArray(repeating: nil, count: links.count)
    }

    // MARK: - Saving

    func save(to changes: inout IndexFile.Changes, head: inout ByteWriter, after saved: UInt32) {
        head.writeVarint(UInt64(count))
        links.withUnsafeBytes { head.writePrefixed($0) }
        for index in links.indices where links[index].save > saved {
            let branch = branch(index)
            changes.blobs.append((links[index].id, links[index].save, branch.links))
            for (offset, link) in branch.links.enumerated() where link.save > saved {
                changes.blobs.append((link.id, link.save, chunk(at: (index, offset)).rows))
            }
        }
    }

    func sweep(savedUpTo saved: UInt32) -> Int? {
        while sweepsNext < branches.count, branches[sweepsNext] == nil { sweepsNext += 1 }
        guard sweepsNext < branches.count, let branch = branches[sweepsNext] else {
            sweepsNext = 0
            return nil
        }
        defer { sweepsNext += 1 }
        var (dropped, isEmpty) = (0, true)
        for index in branch.chunks.indices {
            guard let chunk = branch.chunks[index] else { continue }
            if chunk.isUsed || branch.links[index].save > saved {
                (chunk.isUsed, isEmpty) = (false, false)
            } else {
                branch.chunks[index] = nil
                dropped += 1
            }
        }
        if isEmpty, !branch.isUsed, links[sweepsNext].save <= saved {
            branches[sweepsNext] = nil
            dropped += 1
        }
        branch.isUsed = false
        // The next reader must find its chunk in the tree, and mark it as used.
        recent = nil
        return dropped
    }
}

extension ContiguousArray where Element: BitwiseCopyable {
    /// The elements whose memory had these bytes.
    init(copying bytes: UnsafeRawBufferPointer) {
        let count = bytes.count / MemoryLayout<Element>.stride
        self.init(unsafeUninitializedCapacity: count) { elements, filled in
            UnsafeMutableRawBufferPointer(elements).copyMemory(
                from: UnsafeRawBufferPointer(rebasing: bytes[..<(count * MemoryLayout<Element>.stride)]))
            filled = count
        }
    }
}
