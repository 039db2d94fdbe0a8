import HTTPServer
import MicroblogHTTP
import HTTPMessages
import Microblog
import TupleJSON
import TupleSpace

/// Filters that hide posts or warn of them, in both versions of the API.
struct FilterRoutes: APIArea {
    let parts: APIParts

    func add(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v2/filters", needs: "read:filters") { call, user in
            call.respond(.array(timelines.filters(of: user.name).map(call.entities.filter)))
        }
        routes.on(.post, "/api/v2/filters", needs: "write:filters") { call, user in
            let filter = try PostFilter(title: "", places: []).changed(by: call.parameters, now: clock.now)
            return call.respond(call.entities.filter(try await timelines.add(filter, as: user)))
        }
        routes.on(.get, "/api/v2/filters/:id", needs: "read:filters") { call, user in
            call.respond(call.entities.filter(try timelines.filter(try call.id(), of: user.name)))
        }
        routes.on(.put, "/api/v2/filters/:id", needs: "write:filters") { call, user in
            let filter = try await timelines.changeFilter(try call.id(), as: user) { filter in
                filter = try filter.changed(by: call.parameters, now: clock.now)
            }
            return call.respond(call.entities.filter(filter))
        }
        routes.on(.delete, "/api/v2/filters/:id", needs: "write:filters") { call, user in
            try await timelines.deleteFilter(try call.id(), as: user)
            return call.respond([:])
        }
        addKeywords(to: &routes)
        addFilteredPosts(to: &routes)
        addFormerFilters(to: &routes)
    }

    // MARK: - Words

    private func addKeywords(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v2/filters/:id/keywords", needs: "read:filters") { call, user in
            let filter = try timelines.filter(try call.id(), of: user.name)
            return call.respond(.array(filter.words.map(call.entities.keyword)))
        }
        routes.on(.post, "/api/v2/filters/:id/keywords", needs: "write:filters") { call, user in
            let word = PostFilter.Word(
                call.parameters["keyword"] ?? "", isWhole: call.parameters["whole_word"].map(Parameters.isTrue) ?? true)
            _ = try await timelines.changeFilter(try call.id(), as: user) { $0.words.append(word) }
            return call.respond(call.entities.keyword(word))
        }
        routes.on(.get, "/api/v2/filters/keywords/:id", needs: "read:filters") { call, user in
            call.respond(call.entities.keyword(try word(call, user).word))
        }
        routes.on(.put, "/api/v2/filters/keywords/:id", needs: "write:filters") { call, user in
            let (filter, word) = try word(call, user)
            let new = word.changed(to: call.parameters["keyword"], isWhole: call.parameters["whole_word"])
            try await replace(word, of: filter, by: new, as: user)
            return call.respond(call.entities.keyword(new))
        }
        routes.on(.delete, "/api/v2/filters/keywords/:id", needs: "write:filters") { call, user in
            let (filter, word) = try word(call, user)
            try await replace(word, of: filter, by: nil, as: user)
            return call.respond([:])
        }
    }

    /// Finds a filter's word by the id in the path.
    private func word(_ call: Call, _ user: SignedInUser) throws -> (filter: PostFilter, word: PostFilter.Word) {
        let id = try call.id().rawValue
        for filter in timelines.filters(of: user.name) {
            if let word = filter.words.first(where: { $0.id == id }) { return (filter, word) }
        }
        throw APIError.noRecord
    }

    private func replace(
        _ word: PostFilter.Word, of filter: PostFilter, by new: PostFilter.Word?, as user: SignedInUser
    ) async throws {
        _ = try await timelines.changeFilter(filter.id, as: user) { filter in
            guard let position = filter.words.firstIndex(where: { $0.id == word.id }) else { throw APIError.noRecord }
            filter.words.replaceSubrange(position...position, with: [new].compactMap { $0 })
        }
    }

    // MARK: - Posts

    private func addFilteredPosts(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v2/filters/:id/statuses", needs: "read:filters") { call, user in
            let filter = try timelines.filter(try call.id(), of: user.name)
            return call.respond(.array(filter.posts.map(call.entities.filteredPost)))
        }
        routes.on(.post, "/api/v2/filters/:id/statuses", needs: "write:filters") { call, user in
            guard let id = try call.parameters.id("status_id") else { throw APIError.invalid("'status_id' is missing") }
            let post = PostFilter.Post(try await timelines.status(id, for: user.reader).id)
            _ = try await timelines.changeFilter(try call.id(), as: user) { filter in
                guard !filter.posts.contains(where: { $0.post == post.post }) else {
                    throw APIError.invalid("Status has already been taken")
                }
                filter.posts.append(post)
            }
            return call.respond(call.entities.filteredPost(post))
        }
        routes.on(.get, "/api/v2/filters/statuses/:id", needs: "read:filters") { call, user in
            call.respond(call.entities.filteredPost(try post(call, user).post))
        }
        routes.on(.delete, "/api/v2/filters/statuses/:id", needs: "write:filters") { call, user in
            let (filter, post) = try post(call, user)
            _ = try await timelines.changeFilter(filter.id, as: user) {
                $0.posts.removeAll { $0.id == post.id }
            }
            return call.respond([:])
        }
    }

    private func post(_ call: Call, _ user: SignedInUser) throws -> (filter: PostFilter, post: PostFilter.Post) {
        let id = try call.id().rawValue
        for filter in timelines.filters(of: user.name) {
            if let post = filter.posts.first(where: { $0.id == id }) { return (filter, post) }
        }
        throw APIError.noRecord
    }

    // MARK: - As before Mastodon 4

    /// Each word is a filter of its own in this version. Settings of the whole filter can change only if it has no other word.
    private func addFormerFilters(to routes: inout APIRoutes) {
        routes.on(.get, "/api/v1/filters", needs: "read:filters") { call, user in
            let filters = timelines.filters(of: user.name)
            return call.respond(
                .array(filters.flatMap { filter in filter.words.map { call.entities.filter(filter, $0) } }))
        }
        routes.on(.post, "/api/v1/filters", needs: "write:filters") { call, user in
            let phrase = call.parameters["phrase"] ?? ""
            var filter = try changedAsBefore(PostFilter(title: phrase, places: []), call.parameters)
            filter.words = [
                PostFilter.Word(phrase, isWhole: call.parameters["whole_word"].map(Parameters.isTrue) ?? true)
            ]
            filter = try await timelines.add(filter, as: user)
            return call.respond(call.entities.filter(filter, filter.words[0]))
        }
        routes.on(.get, "/api/v1/filters/:id", needs: "read:filters") { call, user in
            let (filter, word) = try word(call, user)
            return call.respond(call.entities.filter(filter, word))
        }
        routes.on(.put, "/api/v1/filters/:id", needs: "write:filters") { call, user in
            let (known, word) = try word(call, user)
            let new = word.changed(to: call.parameters["phrase"], isWhole: call.parameters["whole_word"])
            let filter = try await timelines.changeFilter(known.id, as: user) { filter in
                guard let position = filter.words.firstIndex(where: { $0.id == word.id }) else {
                    throw APIError.noRecord
                }
                let changed = try changedAsBefore(filter, call.parameters)
                guard changed == filter || filter.words.count == 1 else {
                    throw APIError.invalid(
                        "this filter has several words, so only newer clients can change where and how long it counts")
                }
                filter = changed
                filter.words[position] = new
            }
            return call.respond(call.entities.filter(filter, new))
        }
        routes.on(.delete, "/api/v1/filters/:id", needs: "write:filters") { call, user in
            let (filter, word) = try word(call, user)
            if filter.words.count == 1, filter.posts.isEmpty {
                // Without its last word, the filter would be empty.
                try await timelines.deleteFilter(filter.id, as: user)
            } else {
                try await replace(word, of: filter, by: nil, as: user)
            }
            return call.respond([:])
        }
    }

    private func changedAsBefore(_ filter: PostFilter, _ parameters: Parameters) throws -> PostFilter {
        var filter = try filter.placed(by: parameters, now: clock.now)
        if parameters["irreversible"] != nil { filter.action = parameters.flag("irreversible") ? .hide : .warn }
        return filter
    }
}
