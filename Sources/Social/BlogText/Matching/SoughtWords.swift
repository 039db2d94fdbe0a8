/// Looks for many words in a text at once. The time depends on the length of the text, and hardly on the number of words: people have hundreds of them,
/// and every list applies them to all its posts.
///
/// After Aho and Corasick, *Efficient String Matching: An Aid to Bibliographic Search* (1975).
package struct SoughtWords: Sendable {
    package struct Entry: Sendable {
        var word: SoughtWord
        /// Whether the word must not be part of a longer one.
        var isWhole: Bool

        package init(word: SoughtWord, isWhole: Bool) {
            self.word = word
            self.isWhole = isWhole
        }
    }

    private let entries: [Entry]
    private var trees: [SoughtWord.Form: Tree] = [:]

    package init(_ entries: [Entry]) {
        self.entries = entries
        for (number, entry) in entries.enumerated() where !entry.word.letters.isEmpty {
            trees[entry.word.form, default: Tree()].add(entry.word.letters, number)
        }
        for form in Array(trees.keys) { trees[form]?.connect() }
    }

    /// The numbers of the words that are in the text, in ascending order.
    package func found(in text: FilterText) -> [Int] {
        var found: Set<Int> = []
        for (form, tree) in trees { search(tree, form, form.letters(of: text), &found) }
        return found.sorted()
    }

    private func search(
        _ tree: Tree, _ form: SoughtWord.Form, _ text: [Unicode.Scalar], _ found: inout Set<Int>
    ) {
        var node = Tree.root
        var dots = DotsInRuns()
        for (index, sign) in text.enumerated() {
            node = tree.node(after: node, form.letter(sign))
            tree.forEachWord(endingAt: node) { number in
                let entry = entries[number]
                if !found.contains(number), entry.word.stands(in: text, endingAt: index, isWhole: entry.isWhole, &dots)
                {
                    found.insert(number)
                }
            }
        }
    }
}

/// The letters of many words. Words with the same beginning share its nodes.
private struct Tree: Sendable {
    static let root = 0

    private struct Node {
        var parent: Int
        var letter: Unicode.Scalar
        var depth: Int
        /// The node of the longest other word's beginning with which the letters up to this node end.
        var shorter = root
        /// The nearest node on the way over `shorter` at which a word ends; the root if there is none.
        var shorterWord = root
        /// The numbers of the words that end here.
        var words: [Int] = []
    }

    private var nodes = [Node(parent: root, letter: " ", depth: 0)]
    /// The next nodes, by node and letter.
    private var next: [UInt64: Int] = [:]

    private static func key(_ node: Int, _ letter: Unicode.Scalar) -> UInt64 {
        UInt64(node) << 32 | UInt64(letter.value)
    }

    mutating func add(_ letters: [Unicode.Scalar], _ number: Int) {
        var node = Self.root
        for letter in letters {
            let key = Self.key(node, letter)
            if let there = next[key] {
                node = there
            } else {
                nodes.append(Node(parent: node, letter: letter, depth: nodes[node].depth + 1))
                node = nodes.count - 1
                next[key] = node
            }
        }
        nodes[node].words.append(number)
    }

    /// Finds the shorter beginnings for all nodes. Call this once, after all words were added.
    mutating func connect() {
        // The links of a node depend on those of nodes with fewer letters.
        for index in nodes.indices.sorted(by: { nodes[$0].depth < nodes[$1].depth }) where nodes[index].depth > 1 {
            let shorter = node(after: nodes[nodes[index].parent].shorter, nodes[index].letter)
            nodes[index].shorter = shorter
            nodes[index].shorterWord = nodes[shorter].words.isEmpty ? nodes[shorter].shorterWord : shorter
        }
    }

    func node(after node: Int, _ letter: Unicode.Scalar) -> Int {
        var node = node
        while true {
            if let next = next[Self.key(node, letter)] { return next }
            if node == Self.root { return node }
            node = nodes[node].shorter
        }
    }

    func forEachWord(endingAt node: Int, _ visit: (Int) -> Void) {
        var node = nodes[node].words.isEmpty ? nodes[node].shorterWord : node
        while node != Self.root {
            for word in nodes[node].words { visit(word) }
            node = nodes[node].shorterWord
        }
    }
}
