import Federation
import RichText
import HTTPServer
import MicroblogHTTP
import Localization
import Microblog

/// Renders a post as HTML. A page has thirty posts, so this is plain code: a template takes four times as long.
extension PostView {
    var html: String {
        func text(_ text: String) -> String { MessageHTML.escape(text) }
        let place = isMain ? "post main" : "post"
        var html = "<article class=\"\(place)\" id=\"post-\(id)\" tabindex=\"-1\" aria-labelledby=\"by-\(id)\""
        if let boost { html += " data-boost=\"\(boost)\"" }
        if isOwn { html += " data-own" }
        html += isMain ? " aria-current=\"true\">\n" : ">\n"
        html += context
        html += Self.anchor(author.url, "face", faceHTML, more: " tabindex=\"-1\" aria-hidden=\"true\"")
        html +=
            "<header><div class=\"by\"><h2 id=\"by-\(id)\">" + Self.anchor(author.url, "user", nameHTML)
            + "</h2>"
        html += handleHTML
        if let edited { html += " <span class=\"quiet\" title=\"\(edited)\">\(text(say("(edited)")))</span>" }
        html +=
            " <a class=\"when\" href=\"\(path)\"><time datetime=\"\(iso)\" title=\"\(readable)\">\(relative)</time></a></div>"
        if isMain { html += " <time class=\"full\" datetime=\"\(iso)\">\(readable)</time>" }
        if let audience { html += " <span class=\"audience\">\(Self.icon(audienceIcon))\(text(audience))</span>" }
        html += "</header>\n<div class=\"content\"\(language.map { " lang=\"\(text($0))\"" } ?? "")>"
        if let filtered { html += "<details class=\"warned\"><summary\(pageLanguage)>\(text(filtered))</summary>" }
        if let warning {
            html +=
                "<details class=\"warned\"\(opensWarning ? " open" : "")><summary><bdi>\(HTMLRenderer.html(of: warning, with: emoji))</bdi></summary>"
        }
        // A long text that comes with a video or a sound only describes it.
        let leadsWithPlayer = (isTall || hasTitle) && pictures.contains { $0.kind == .video || $0.kind == .audio }
        if leadsWithPlayer { html += gallery }
        html += message
        if isTall { html += "<p class=\"quiet\"\(pageLanguage)><a href=\"\(path)\">\(text(say("Read on")))</a></p>" }
        if isShortened {
            html +=
                "<p class=\"quiet\"\(pageLanguage)>\(text(say("This post is too long to show in full.")))</p>"
        }
        html += cardHTML + (poll ?? "") + (leadsWithPlayer ? "" : gallery)
        html += quote + hashtagsHTML + (warning == nil ? "" : "</details>")
        for case let notice? in [notice, replyNotice] {
            html += "<p class=\"quiet\"\(pageLanguage)>\(text(notice))</p>"
        }
        if let topic {
            let label = "<span class=\"unseen\"\(pageLanguage)>\(text(say("Topic:"))) </span>"
            html += "<p class=\"about\">\(label)\(Self.anchor(topic.url, "topic", Self.name(topic.name)))</p>"
        }
        if isMain {
            let links = figures.map { Self.anchor($0.url, "", text($0.text)) } + [linkToOriginal].compactMap { $0 }
            html += "<div class=\"counts\" lang=\"\(say.code)\">\(links.joined())</div>"
        }
        if filtered != nil { html += "</details>" }
        html += "</div>\n"
        return html + buttons + "</article>"
    }

    /// Anybody can copy a display name, so the handle always stands beside it.
    var handleHTML: String {
        let kind = user.contains("@") ? "name remote" : "name"
        return author.name == user ? "" : " <bdi class=\"\(kind)\">@\(MessageHTML.escape(user))</bdi>"
    }

    var message: String {
        let (element, kinds) = (hasBlocks ? "div" : "p", (isVerbatim ? " verbatim" : "") + (isTall ? " tall" : ""))
        return messageHTML.isEmpty
            ? "" : "<\(element) class=\"message\(kinds)\" dir=\"auto\">\(messageHTML)</\(element)>\n"
    }

    private var hashtagsHTML: String {
        hashtags.isEmpty ? "" : "<p class=\"quiet\">\(hashtags.map(TextHTML().hashtag).joined(separator: " "))</p>"
    }

    private var replyNotice: String? {
        if awaitsApproval { return say("This reply is waiting for approval.") }
        return isMain && !mayReply ? say("The author has limited who can reply to this post.") : nil
    }

    var isMain: Bool { if case .own = place { true } else { false } }

    /// An attribute for the page's own words within a post that is in another language.
    var pageLanguage: String { language == nil || language == say.code ? "" : " lang=\"\(say.code)\"" }

    private var linkToOriginal: String? {
        let label = MessageHTML.escape(say("Open the original"))
        return original.map { Self.anchor($0, "", label, more: " rel=\"nofollow noopener noreferrer\"") }
    }

    // MARK: - Above the post

    /// Lines that say why the post is shown, and which post it replies to.
    private var context: String {
        func line(_ icon: String, _ html: String) -> String { "<p class=\"context\">\(Self.icon(icon))\(html)</p>\n" }
        var html = ""
        if let cause { html += line(cause.icon, cause.html) }
        if isPinned { html += line("bookmark", MessageHTML.escape(say("Pinned"))) }
        if let first = boosters.first {
            let name = Self.anchor(first.url, "", first.nameHTML)
            let others = boosters.count - 1
            html += line(
                "boost",
                Self.filled(
                    others == 0 ? say("Boosted by \(Self.hole)") : say("Boosted by \(Self.hole) and \(others) others"),
                    name))
        }
        if let parent {
            let name = Self.anchor(parent.url, "", parent.nameHTML)
            let language = parentLanguage.map { " lang=\"\(MessageHTML.escape($0))\"" } ?? ""
            let said = parentExcerpt.map { ": <q dir=\"auto\"\(language)>\(MessageHTML.escape($0))</q>" } ?? ""
            html += line("reply", Self.filled(say("Replying to \(Self.hole)"), name) + said)
        }
        return html.isEmpty ? "" : "<div class=\"contexts\(isBelowParent ? " unseen" : "")\">\(html)</div>\n"
    }

    /// A placeholder for a link in a translated sentence. The link replaces it after the sentence was escaped.
    static let hole = "\u{fffc}"

    static func filled(_ sentence: String, _ html: String) -> String {
        MessageHTML.escape(sentence).replacing(hole, with: html)
    }

    // MARK: - Below the post

    private var buttons: String {
        // Add the author's name for screen readers to each label. Otherwise, a list of thirty "Like" buttons tells their users nothing.
        let whose = "<span class=\"unseen\"> – \(Self.name(author.name))</span>"
        func label(_ icon: String, _ text: String, _ count: Int) -> String {
            let number = count > 0 ? " <span class=\"count\">\(say.number(count))</span>" : ""
            return "\(Self.icon(icon))<span class=\"label\">\(MessageHTML.escape(text))</span>\(number)\(whose)"
        }
        var html =
            "<a href=\"\(replyURL.map(MessageHTML.escape) ?? path)#compose\">\(label("reply", say("Reply"), replies))</a>\n"
        for mark in marks { html += button(mark, label(mark.icon, mark.label, mark.count)) }
        for figure in isMain ? [] : figures {
            html +=
                "<a class=\"quiet\" href=\"\(figure.url)\">\(Self.icon(figure.icon))\(MessageHTML.escape(figure.text))</a>"
        }
        guard let token else { return "<div class=\"marks\">\(html)</div>\n" }
        html += "<details class=\"menu\"><summary>\(label("more", say("More"), 0))</summary><ul>\(menu)</ul></details>"
        var values = [("token", token), ("back", back)]
        if otherPerson != nil { values.append(("posts", [id, next].compactMap { $0 }.joined(separator: "-"))) }
        let hidden = values.map { name, value in
            "<input type=\"hidden\" name=\"\(name)\" value=\"\(MessageHTML.escape(value))\">"
        }
        return "<form class=\"marks\" method=\"post\">\(html)\(hidden.joined())</form>\n"
    }

    private func button(_ mark: Mark, _ label: String) -> String {
        "<button id=\"/posts/\(id)/\(mark.action)\" formaction=\"/posts/\(id)/\(mark.action)\" name=\"set\" value=\"\(mark.value)\" aria-pressed=\"\(mark.isSet)\" title=\"\(MessageHTML.escape(mark.label))\">\(label)</button>\n"
    }

    /// Actions that are rarely needed.
    private var menu: String {
        func item(_ html: String) -> String { "<li>\(html)</li>" }
        func link(_ path: String, _ text: String) -> String {
            item("<a href=\"\(path)\">\(MessageHTML.escape(text))</a>")
        }
        func press(_ path: String, _ text: String, _ value: String? = nil) -> String {
            let state = value.map { " name=\"set\" value=\"\($0)\"" } ?? ""
            return item("<button formaction=\"\(path)\"\(state)>\(MessageHTML.escape(text))</button>")
        }
        let line = "<li class=\"apart\" aria-hidden=\"true\"></li>"
        // The first group passes the post on, and the second tells more about it.
        var html = mayQuote ? link("/compose?quote=\(id)", say("Quote")) : ""
        html += press("/posts/\(id)/link", say("Copy link"))
        if isPublic, original == nil { html += link("/posts/\(id)/embedding", say("Embed")) }
        html += line + link(path, say("Open the conversation")) + link("\(path)/favourites", say("Likes and boosts"))
        if let quotesLink { html += link(quotesLink.path, quotesLink.text) }
        if edited != nil { html += link("/posts/\(id)/history", say("Earlier versions")) }
        if let linkToOriginal { html += item(linkToOriginal) }
        // The last group changes the post, or the reader's relation to it and its author.
        html += line
        for mark in more { html += press("/posts/\(id)/\(mark.action)", mark.label, mark.value) }
        if isOwn { html += link("/posts/\(id)/edit", say("Edit")) + press("/posts/\(id)/delete", say("Delete")) }
        if mayRemove { html += press("/moderation/posts/\(id)/delete", say("Delete as a moderator")) }
        let name = "@\(user)"
        if let otherPerson {
            let person = PagePath.id(ofPerson: AccountName(otherPerson))
            html += press(
                "\(person)/mute", isAuthorMuted ? say("Unmute \(name)") : say("Mute \(name)"),
                isAuthorMuted ? "no" : "yes")
            html += press("\(person)/block", say("Block \(name)"), "yes")
        }
        if !isOwn { html += link("/posts/\(id)/report", say("Report \(name)")) }
        return html
    }

    // MARK: - Parts

    static func icon(_ name: String) -> String {
        "<svg class=\"icon\" aria-hidden=\"true\"><use href=\"#icon-\(name)\"/></svg>"
    }

    static func name(_ name: String) -> String { "<bdi>\(MessageHTML.escape(name))</bdi>" }

    /// A link, or only the name if it cannot be part of an address. Names in tuples that programs write can be like that.
    static func anchor(_ url: String?, _ kind: String, _ html: String, more: String = "") -> String {
        let kind = (kind.isEmpty ? "" : " class=\"\(kind)\"") + more
        return url.map { "<a\(kind) href=\"\(MessageHTML.escape($0))\">\(html)</a>" } ?? "<span\(kind)>\(html)</span>"
    }
}
