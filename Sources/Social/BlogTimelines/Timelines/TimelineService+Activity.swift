import BlogIndexing
import BlogModel
import BlogStore

extension TimelineService {
    /// The topics and authors of the newest posts, most recent first.
    package func activity(inNewest count: Int, for reader: Reader?, withAuthors: Bool = true) -> Activity {
        index.read { state in
            let isListed = state.listings.isListed(for: reader)
            var (topics, people) = (Tally<ListedTopic>(), Tally<PersonID>())
            for id in state.topicLists.newestLocal(count, for: reader.name) {
                guard isListed(id), let header = state.posts[id] else { continue }
                topics.add(
                    header.topic == .notPublic
                        ? state.topicLists.listedTopics(of: id, at: header)[0] : .public(header.topic))
                if withAuthors { people.add(header.author) }
            }
            return Activity(
                topics: topics.counts.map { .init(name: state.topicLists.topic($0.number).name, posts: $0.posts) },
                users: people.counts.map { .init(name: state.people.name(of: $0.number).text, posts: $0.posts) })
        }
    }

    /// Counts by the index's numbers instead of names, which take much longer. Every page counts hundreds of posts.
    private struct Tally<ID: Hashable> {
        private(set) var counts: [(number: ID, posts: Int)] = []
        private var offsets: [ID: Int] = [:]

        mutating func add(_ number: ID) {
            if let offset = offsets[number] {
                counts[offset].posts += 1
            } else {
                offsets[number] = counts.count
                counts.append((number, 1))
            }
        }
    }
}
