/// A priority queue that finds both its least and its greatest element in constant time, and removes them in logarithmic time.
///
/// Equal elements come in no particular order, but the same operations always give the same order.
/// See Atkinson, Sack, Santoro and Strothotte: "Min-max heaps and generalized priority queues" (1986).
public struct Heap<Element: Comparable> {
    /// A binary tree in which the children of node `n` are `2n + 1` and `2n + 2`. A node on an even level, such as the root, is the
    /// least of its subtree. A node on an odd level is the greatest of its subtree.
    @usableFromInline var nodes: ContiguousArray<Element>

    @inlinable public init() { nodes = [] }

    /// Takes linear time.
    @inlinable public init(_ elements: some Sequence<Element>) {
        nodes = ContiguousArray(elements)
        nodes.withUnsafeMutableBufferPointer { tree in
            for node in (0..<tree.count / 2).reversed() {
                if Self.isOnMinLevel(node) {
                    Self.sink(node, in: tree, by: <)
                } else {
                    Self.sink(node, in: tree, by: >)
                }
            }
        }
    }

    @inlinable public var isEmpty: Bool { nodes.isEmpty }
    @inlinable public var min: Element? { nodes.first }
    @inlinable public var max: Element? { isEmpty ? nil : nodes[greatestNode] }
    /// All elements, in no particular order.
    @inlinable public var unordered: [Element] { Array(nodes) }

    @inlinable public mutating func insert(_ element: Element) {
        nodes.append(element)
        guard nodes.count > 1 else { return }
        nodes.withUnsafeMutableBufferPointer { tree in
            var node = tree.count &- 1
            let parent = (node &- 1) / 2
            // The parent is on the other kind of level. So it decides among which of its ancestors the new element belongs.
            if Self.isOnMinLevel(node) ? tree[parent] < tree[node] : tree[node] < tree[parent] {
                tree.swapAt(node, parent)
                node = parent
            }
            if Self.isOnMinLevel(node) { Self.raise(node, in: tree, by: <) } else { Self.raise(node, in: tree, by: >) }
        }
    }

    @inlinable public mutating func popMin() -> Element? { isEmpty ? nil : remove(0, by: <) }

    @inlinable public mutating func popMax() -> Element? { isEmpty ? nil : remove(greatestNode, by: >) }

    /// The root if it is alone, otherwise the greater of its children.
    @inlinable var greatestNode: Int { nodes.count <= 2 ? nodes.count - 1 : nodes[1] < nodes[2] ? 2 : 1 }

    @inlinable static func isOnMinLevel(_ node: Int) -> Bool {
        (Int.bitWidth &- 1 &- (node &+ 1).leadingZeroBitCount) & 1 == 0
    }

    // In the following functions, `precedes` is the order of the node's level: `<` on even levels, and `>` on odd ones.

    @inlinable @inline(__always) mutating func remove(_ node: Int, by precedes: (Element, Element) -> Bool) -> Element {
        var removed = nodes.removeLast()
        guard node < nodes.count else { return removed }
        nodes.withUnsafeMutableBufferPointer { tree in
            swap(&removed, &tree[node])
            Self.sink(node, in: tree, by: precedes)
        }
        return removed
    }

    /// Moves an element up, two levels at a time, while it precedes its grandparent.
    @inlinable @inline(__always) static func raise(
        _ start: Int, in tree: UnsafeMutableBufferPointer<Element>, by precedes: (Element, Element) -> Bool
    ) {
        var node = start
        while node > 2, case let grandparent = (node &- 3) / 4, precedes(tree[node], tree[grandparent]) {
            tree.swapAt(node, grandparent)
            node = grandparent
        }
    }

    /// Moves an element down until none of its descendants precedes it.
    @inlinable @inline(__always) static func sink(
        _ start: Int, in tree: UnsafeMutableBufferPointer<Element>, by precedes: (Element, Element) -> Bool
    ) {
        var node = start
        while case let child = 2 &* node &+ 1, child < tree.count {
            let grandchild = 2 &* child &+ 1
            // A child with children of its own never precedes them, so the candidates are the grandchildren and the childless children.
            var best = grandchild < tree.count ? grandchild : child
            for other in 1...3 where grandchild &+ other < tree.count {
                if precedes(tree[grandchild &+ other], tree[best]) { best = grandchild &+ other }
            }
            if grandchild &+ 2 >= tree.count, child &+ 1 < tree.count, precedes(tree[child &+ 1], tree[best]) {
                best = child &+ 1
            }
            guard precedes(tree[best], tree[node]) else { return }
            tree.swapAt(node, best)
            guard best >= grandchild else { return }
            let parent = (best &- 1) / 2
            if precedes(tree[parent], tree[best]) { tree.swapAt(parent, best) }
            node = best
        }
    }
}

extension Heap: Sendable where Element: Sendable {}
