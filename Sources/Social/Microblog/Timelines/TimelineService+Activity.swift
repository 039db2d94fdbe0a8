import TupleSpace

extension TimelineService {
    /// The topics and authors of the newest posts, most recent first.
    package func activity(inNewest count: Int, for reader: AccountName?) -> Activity {
        index.read { state in
            let isListed = state.isListed(for: reader)
            var (topics, people, rest) = (Tally(), Tally(), count)
            state.everything.forEach(newestFirst: true) { id in
                if isListed(id), let place = state.posts[id] {
                    topics.add(place.topic)
                    people.add(place.author)
                }
                rest -= 1
                return rest > 0
            }
            return Activity(
                topics: topics.counts.map { .init(name: state.topics.name(of: $0.number), posts: $0.posts) },
                users: people.counts.map { .init(name: state.people[Int($0.number)].name.text, posts: $0.posts) })
        }
    }

    /// Counts by the index's numbers instead of names, which take much longer. Every page counts hundreds of posts.
    private struct Tally {
        private(set) var counts: [(number: Int32, posts: Int)] = []
        private var places: [Int32: Int] = [:]

        mutating func add(_ number: Int32) {
            if let place = places[number] {
                counts[place].posts += 1
            } else {
                places[number] = counts.count
                counts.append((number, 1))
            }
        }
    }
}
