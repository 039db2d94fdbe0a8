import Federation
import HTMLTemplates
import RichText
import HTTPServer
import MicroblogHTTP
import Localization
import Microblog

/// Renders a post as HTML. A page has many posts, so this is plain code: a template takes four times as long.
extension PostView {
    package var html: HTML {
        let place: HTML = isMain ? "post main" : "post"
        var html: HTML = "<article class=\"\(place)\" id=\"post-\(id)\" tabindex=\"-1\""
        html.reserveCapacity(4_096)
        // Screen readers say this name when the post gets the focus. It must not give away a covered text.
        if let cover = filtered ?? warning {
            html += " aria-label=\"\(author.name): \(cover)\""
        } else {
            html += " aria-labelledby=\"by-\(id) of-\(id)\""
        }
        if let boost { html += " data-boost=\"\(boost)\"" }
        if isOwn { html += " data-own" }
        html += isMain ? " aria-current=\"true\">\n" : ">\n"
        html += context
        html += Self.anchor(author.url, "face", avatarHTML, more: " tabindex=\"-1\" aria-hidden=\"true\"")
        html +=
            "<header><div class=\"by\"><h2 id=\"by-\(id)\">\(Self.anchor(author.url, "user", nameHTML))</h2>"
        html += handleHTML
        if let edited { html += " <span class=\"quiet\" title=\"\(edited)\">\(say("(edited)"))</span>" }
        html +=
            " <a class=\"when\" href=\"\(path)\"><time datetime=\"\(iso)\" title=\"\(readable)\">\(relative)</time></a></div>"
        // The time of posting could pass for that of an event.
        if isMain, event == nil { html += " <time class=\"full\" datetime=\"\(iso)\">\(readable)</time>" }
        if let audience { html += " \(Self.anchor(groupURL, "audience", "\(Self.icon(audienceIcon))\(audience)"))" }
        html += "</header>\n<div class=\"content\"\(language.map { " lang=\"\($0)\"" } ?? "") id=\"of-\(id)\">"
        if let filtered { html += "<details class=\"warned\"><summary\(pageLanguage)>\(filtered)</summary>" }
        if let warning {
            html +=
                "<details class=\"warned\"\(opensWarning ? " open" : "")><summary><bdi>\(HTMLRenderer.html(of: warning, with: emoji))</bdi></summary>"
        }
        // A long text that comes with a video or a sound only describes it.
        let leadsWithPlayer = (isTall || hasTitle) && pictures.contains { $0.kind.traits.standsAlone }
        if leadsWithPlayer { html += gallery }
        if let event { html += event.html }
        html += message
        if isTall { html += "<p class=\"quiet\"\(pageLanguage)><a href=\"\(path)\">\(say("Read on"))</a></p>" }
        if isShortened {
            html +=
                "<p class=\"quiet\"\(pageLanguage)>\(say("This post is too long to show in full."))</p>"
        }
        html += cardHTML
        if let poll { html += poll }
        if !leadsWithPlayer { html += gallery }
        html += quote
        html += hashtagsHTML
        if warning != nil { html += "</details>" }
        if let boostNotice {
            let hidden: HTML = boostNotice.isEmpty ? " hidden" : ""
            html += "<p class=\"quiet boosting\"\(pageLanguage)\(hidden)>\(boostNotice)</p>"
        }
        for case let notice? in [notice, replyNotice] {
            html += "<p class=\"quiet\"\(pageLanguage)>\(notice)</p>"
        }
        if let topic {
            let label: HTML = "<span class=\"unseen\"\(pageLanguage)>\(say("Topic:")) </span>"
            html += "<p class=\"about\">\(label)\(Self.anchor(topic.url, "topic", Self.name(topic.name)))</p>"
        }
        if isMain {
            let links =
                figures.map { Self.anchor($0.url, "", HTML(text: $0.text)) } + [linkToOriginal].compactMap { $0 }
            html += "<div class=\"counts\" lang=\"\(say.code)\">\(links.joined())</div>"
        }
        if filtered != nil { html += "</details>" }
        html += "</div>\n"
        appendButtons(to: &html)
        html += "</article>"
        return html
    }

    /// Anybody can copy a display name, so the handle always stands beside it.
    var handleHTML: HTML {
        let kind: HTML = user.utf8.contains(UInt8(ascii: "@")) ? "name remote" : "name"
        return author.name == user ? "" : " <bdi class=\"\(kind)\">@\(user)</bdi>"
    }

    var message: HTML {
        let element: HTML = hasBlocks ? "div" : "p"
        let kinds: HTML = "\(isVerbatim ? " verbatim" : "")\(isTall ? " tall" : "")"
        return messageHTML.isEmpty
            ? "" : "<\(element) class=\"message\(kinds)\" dir=\"auto\">\(messageHTML)</\(element)>\n"
    }

    private var hashtagsHTML: HTML {
        hashtags.isEmpty ? "" : "<p class=\"quiet\">\(hashtags.map(TextHTML().hashtag).joined(separator: " "))</p>"
    }

    private var replyNotice: String? {
        if awaitsApproval { return say("This reply is waiting for approval.") }
        return isMain && !mayReply ? say("The author has limited who can reply to this post.") : nil
    }

    var isMain: Bool { if case .own = place { true } else { false } }

    /// An attribute for the page's own words within a post that is in another language.
    var pageLanguage: HTML { language == nil || language == say.code ? "" : " lang=\"\(say.code)\"" }

    private var linkToOriginal: HTML? {
        let label = HTML(text: say("Open the original"))
        return original.map { Self.anchor($0, "", label, more: " rel=\"nofollow noopener noreferrer\"") }
    }

    // MARK: - Above the post

    /// Lines that say why the post is shown, and which post it replies to.
    private var context: HTML {
        func line(_ icon: String, _ html: HTML) -> HTML { "<p class=\"context\">\(Self.icon(icon))\(html)</p>\n" }
        var html: HTML = ""
        if let cause { html += line(cause.icon, cause.html) }
        if isPinned { html += line("bookmark", HTML(text: say("Pinned"))) }
        if let first = boosters.first {
            let name = first.html
            let others = boosters.count - 1
            html += line(
                "boost",
                Self.filled(
                    others == 0 ? say("Boosted by \(Self.hole)") : say("Boosted by \(Self.hole) and \(others) others"),
                    name))
        }
        if let parent {
            let name = parent.html
            let language: HTML = parentLanguage.map { " lang=\"\($0)\"" } ?? ""
            let said: HTML = parentExcerpt.map { ": <q dir=\"auto\"\(language)>\($0)</q>" } ?? ""
            let sentence = Self.filled(say("Replying to \(Self.hole)"), name)
            html += line("reply", "\(sentence)\(said)")
        }
        return html.isEmpty ? "" : "<div class=\"contexts\(isBelowParent ? " unseen" : "")\">\(html)</div>\n"
    }

    /// A placeholder for a link in a translated sentence. The link replaces it after the sentence was escaped.
    static let hole = "\u{fffc}"

    static func filled(_ sentence: String, _ html: HTML) -> HTML {
        HTML(text: sentence).replacing(HTML(text: hole), with: html)
    }

    // MARK: - Below the post

    private func appendButtons(to html: inout HTML) {
        // Add the author's name for screen readers to each label. Otherwise, a list of twenty "Like" buttons tells their users nothing.
        let whose: HTML = "<span class=\"unseen\"> – \(author.name)</span>"
        func label(_ icon: String, _ text: String, _ count: Int) -> HTML {
            let number: HTML = count > 0 ? " <span class=\"count\">\(say.number(count))</span>" : ""
            return "\(Self.icon(icon))<span class=\"label\">\(text)</span>\(number)\(whose)"
        }
        html += token == nil ? "<div class=\"marks\">" : "<form class=\"marks\" method=\"post\">"
        html += "<a href=\"\(replyURL ?? path)#compose\">\(label("reply", say("Reply"), replies))</a>\n"
        for mark in marks { html += button(mark, label(mark.icon, mark.label, mark.count)) }
        for figure in isMain ? [] : figures {
            html +=
                "<a class=\"quiet\" href=\"\(figure.url)\">\(Self.icon(figure.icon))\(figure.text)</a>"
        }
        guard let token else { return html += "</div>\n" }
        html += "<details class=\"menu\"><summary>\(label("more", say("More"), 0))</summary><ul>"
        appendMenu(to: &html)
        html += "</ul></details>"
        html += PostFormFields(token: token, back: back).html
        if otherPerson != nil {
            let posts: String = next.map { "\(id)-\($0)" } ?? id
            html += "<input type=\"hidden\" name=\"posts\" value=\"\(posts)\">"
        }
        html += "</form>\n"
    }

    private func button(_ mark: Mark, _ label: HTML) -> HTML {
        "<button id=\"/posts/\(id)/\(mark.action)\" formaction=\"/posts/\(id)/\(mark.action)\" name=\"set\" value=\"\(mark.value)\" aria-pressed=\"\(mark.isSet ? "true" : "false")\" title=\"\(mark.label)\">\(label)</button>\n"
    }

    /// Actions that are rarely needed.
    private func appendMenu(to html: inout HTML) {
        var beginsGroup = false
        func item(_ start: HTML, _ path: HTML, _ attributes: HTML, _ text: String, _ end: HTML) {
            html += beginsGroup ? "<li class=\"apart\">" : "<li>"
            beginsGroup = false
            html += start
            html += path
            html += attributes
            html += HTML(text: text)
            html += end
        }
        func link(_ path: HTML, _ text: String) { item("<a href=\"", path, "\">", text, "</a></li>") }
        func press(_ path: HTML, _ text: String, _ value: String? = nil) {
            let state: HTML = value.map { "\" name=\"set\" value=\"\($0)\">" } ?? "\">"
            item("<button formaction=\"", path, state, text, "</button></li>")
        }
        if let actions = event?.actions, !actions.isEmpty {
            for action in actions { link(HTML(text: action.path), action.label) }
            beginsGroup = true
        }
        // The first group passes the post on, and the second tells more about it.
        if mayQuote { link("/compose?quote=\(id)", say("Quote")) }
        press("/posts/\(id)/link", say("Copy link"))
        if isPublic, original == nil { link("/posts/\(id)/embedding", say("Embed")) }
        beginsGroup = true
        link(HTML(text: path), say("Open the conversation"))
        link("\(path)/favourites", say("Likes and boosts"))
        if let quotesLink { link(HTML(text: quotesLink.path), quotesLink.text) }
        if edited != nil { link("/posts/\(id)/history", say("Earlier versions")) }
        if let linkToOriginal { html += "<li>\(linkToOriginal)</li>" }
        // The last group changes the post, or the reader's relation to it and its author.
        beginsGroup = true
        for mark in more { press("/posts/\(id)/\(mark.action)", mark.label, mark.value) }
        if mayChange {
            link("/posts/\(id)/edit", say("Edit"))
            press("/posts/\(id)/delete", say("Delete"))
        }
        if mayRemoveFromGroup { press("/posts/\(id)/delete", say("Delete as an owner")) }
        if mayRemove { press("/moderation/posts/\(id)/delete", say("Delete as a moderator")) }
        let name = "@\(user)"
        if let otherPerson {
            let person = PagePath.id(ofPerson: AccountName(otherPerson))
            press(
                "\(person)/mute", isAuthorMuted ? say("Unmute \(name)") : say("Mute \(name)"),
                isAuthorMuted ? "no" : "yes")
            press("\(person)/block", say("Block \(name)"), "yes")
        }
        if !isOwn { link("/posts/\(id)/report", say("Report \(name)")) }
    }

    // MARK: - Parts

    static func icon(_ name: String) -> HTML {
        "<svg class=\"icon\" aria-hidden=\"true\"><use href=\"#icon-\(name)\"/></svg>"
    }

    static func name(_ name: String) -> HTML { "<bdi>\(name)</bdi>" }

    /// A link, or only the name if it cannot be part of an address. Names in tuples that programs write can be like that.
    static func anchor(_ url: String?, _ kind: HTML, _ html: HTML, more: HTML = "") -> HTML {
        let kind: HTML = kind.isEmpty ? more : " class=\"\(kind)\"\(more)"
        return url.map { "<a\(kind) href=\"\($0)\">\(html)</a>" } ?? "<span\(kind)>\(html)</span>"
    }
}
