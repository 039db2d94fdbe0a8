extension StoredTable {
    /// Adds a row, or replaces the one with the same key.
    /// - Returns: the replaced row; nil if there was none.
    @discardableResult
    func set(_ row: Row) -> Row? {
        guard cache?.isFrozen != true else { return nil }
        let key = row.key
        guard let place = place(of: key) ?? lastPlace else {
            begin(with: row)
            return nil
        }
        let chunk = change(at: place)
        let isLast = chunk.rows[chunk.rows.count - 1].key < key
        let index = isLast ? chunk.rows.count : Self.count(in: chunk.rows, below: key)
        if !isLast, case let former = chunk.rows[index], former.key == key {
            chunk.rows[index] = row
            return former
        }
        // An array that grows by itself doubles its memory.
        if case let count = chunk.rows.count, count == chunk.rows.capacity {
            chunk.rows.reserveCapacity(min(Self.chunkRows + 1, count + max(4, count / 4)))
        }
        chunk.rows.insert(row, at: index)
        count += 1
        if chunk.rows.count > Self.chunkRows { split(place, around: index) } else { relink(place) }
        return nil
    }

    /// - Returns: the removed row; nil if there was none.
    @discardableResult
    func remove(_ key: Key) -> Row? {
        guard cache?.isFrozen != true, self[key] != nil, let place = place(of: key) else { return nil }
        let chunk = change(at: place)
        let row = chunk.rows.remove(at: Self.count(in: chunk.rows, below: key))
        count -= 1
        if chunk.rows.isEmpty {
            unlink(place)
        } else {
            relink(place)
            joinIfSmall(place)
        }
        return row
    }

    // MARK: - Chunks and branches

    /// Notes that a chunk will change. It then stays in memory with its branch until both are saved.
    private func change(at place: Place) -> Chunk {
        let chunk = chunk(at: place)
        cache?.noteChange(&links[place.branch].save)
        cache?.noteChange(&branch(place.branch).links[place.chunk].save)
        return chunk
    }

    private func newLink(to last: Key, count: Int) -> Link {
        var link = Link(last: last, id: cache?.addBlob() ?? 0, save: 0, count: UInt32(count))
        cache?.noteChange(&link.save)
        return link
    }

    private func begin(with row: Row) {
        links = [newLink(to: row.key, count: 1)]
        branches = [Branch([newLink(to: row.key, count: 1)], [Chunk([row])])]
        count = 1
    }

    /// Updates the links above a chunk that has changed.
    private func relink(_ place: Place) {
        let (branch, chunk) = (branch(place.branch), chunk(at: place))
        branch.links[place.chunk].last = chunk.rows[chunk.rows.count - 1].key
        branch.links[place.chunk].count = UInt32(chunk.rows.count)
        relink(branch, at: place.branch)
    }

    private func relink(_ branch: Branch, at index: Int) {
        links[index].last = branch.links[branch.links.count - 1].last
        links[index].count = UInt32(branch.links.count)
    }

    /// Moves the upper rows of a chunk to a new one. Most keys ascend, at least within a list, so the rows below the new one stay together.
    private func split(_ place: Place, around index: Int) {
        let (branch, chunk) = (branch(place.branch), chunk(at: place))
        let kept = max(index, chunk.rows.count / 2)
        let upper = ContiguousArray(chunk.rows[kept...])
        chunk.rows = ContiguousArray(chunk.rows[..<kept])
        branch.links.insert(newLink(to: upper[upper.count - 1].key, count: upper.count), at: place.chunk + 1)
        branch.chunks.insert(Chunk(upper), at: place.chunk + 1)
        relink(place)
        guard branch.links.count > Self.branchLinks else { return }
        let staying = max(place.chunk + 1, branch.links.count / 2)
        let new = Branch(ContiguousArray(branch.links[staying...]), ContiguousArray(branch.chunks[staying...]))
        links.insert(newLink(to: links[place.branch].last, count: new.links.count), at: place.branch + 1)
        branches.insert(new, at: place.branch + 1)
        branch.links.removeSubrange(staying...)
        branch.chunks.removeSubrange(staying...)
        relink(branch, at: place.branch)
    }

    /// Joins a chunk with the one before it if both are small. Otherwise, a table would keep its size when most of its rows expire.
    private func joinIfSmall(_ place: Place) {
        let branch = branch(place.branch)
        guard place.chunk > 0,
            Int(branch.links[place.chunk - 1].count + branch.links[place.chunk].count) <= Self.chunkRows / 2
        else { return }
        let before = (branch: place.branch, chunk: place.chunk - 1)
        let rows = chunk(at: place).rows
        change(at: before).rows += rows
        unlink(place)
        relink(before)
    }

    /// Removes a chunk that is in memory, and its branch if it has no other.
    private func unlink(_ place: Place) {
        let branch = branch(place.branch)
        recent = nil
        branch.chunks.remove(at: place.chunk)
        let link = branch.links.remove(at: place.chunk)
        cache?.removeBlob(link.id)
        guard branch.links.isEmpty else { return relink(branch, at: place.branch) }
        branches.remove(at: place.branch)
        let top = links.remove(at: place.branch)
        cache?.removeBlob(top.id)
    }
}
