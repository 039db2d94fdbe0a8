"""The second part of a filling: what people store since accounts have lists, filters, polls and posts for some readers only."""

import json
import urllib.parse

from servers.forms import MULTIPART, multipart

from .pictures import gradient

# In seconds. A poll cannot be open for longer than a month, so no question may depend on whether it has ended.
POLL_TIME = 2_629_746
# No check runs after this time, so the post is never published.
SCHEDULED_TIME = "2120-02-03T04:05:06.000Z"
# The application's keys from the example in RFC 8291, section 5.
PUSH_KEYS = {
    "p256dh": "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4",
    "auth": "BTBZMqHH6r4Tts7J_aSIgg",
}
# Voters are notified when a poll ends, which may be before the check or after it.
NO_POLLS = "exclude_types[]=poll"


class Personal:
    """Adds to a filling that has the accounts ada, ben, cleo, dan and eve."""

    def __init__(self, filling):
        self.filling, self.form, self.must = filling, filling.form, filling.must
        people = ("ada", "ben", "cleo", "dan", "eve")
        self.ids = {name: self.must("GET", "/api/v1/accounts/verify_credentials", who=name)["id"] for name in people}

    def ask(self, name, path, who, **more):
        """Notes a question that somebody asks by GET."""
        self.filling.ask(name, "GET", path, **{"as": who}, **more)

    def ask_readers(self, what, post, *readers):
        """Asks for a post as several people, some of whom may not see it."""
        for who in readers:
            self.ask(f"{what}, as {who} sees it", f"/api/v1/statuses/{post['id']}", who)

    def all(self):
        """Stores everything, and asks for it."""
        self.limited_posts()
        self.polls()
        self.pictures()
        self.scheduled_posts()
        self.lists()
        self.filters()
        self.profile()
        self.notifications()
        self.topics()
        self.moderation()
        self.invitations()
        self.quotes()

    def limited_posts(self):
        """Posts for followers or for the people that they mention, and a conversation of those."""
        post = self.filling.post
        self.form(f"/api/v1/accounts/{self.ids['eve']}/follow", "dan")
        private = post("eve", status="for my followers", visibility="private")
        direct = post("ada", status="@eve only for you", visibility="direct", spoiler_text="a secret")
        answer = post("eve", status="@ada thank you", visibility="direct", in_reply_to_id=direct["id"])
        unlisted = post("eve", status="on no list #quiet", visibility="unlisted")
        edited = post("eve", status="for followers, before the change", visibility="private")
        self.form(f"/api/v1/statuses/{edited['id']}", "eve", "PUT", status="for followers, after the change")
        self.ask_readers("a post for followers", private, "eve", "dan", "ada", "ben")
        self.ask_readers("a changed post for followers", edited, "dan", "ben")
        self.ask_readers("a direct post", direct, "ada", "eve", "dan")
        self.ask_readers("the answer to a direct post", answer, "ada", "dan")
        self.ask_readers("an unlisted post", unlisted, "ben")
        self.filling.ask("a post for followers, as a stranger sees it", "GET", f"/api/v1/statuses/{private['id']}")
        conversation = self.must("GET", "/api/v1/conversations", who="ada")[0]
        self.form(f"/api/v1/conversations/{conversation['id']}/read", "ada")
        for who in ("ada", "eve", "dan"):
            self.ask(f"{who}'s conversations", "/api/v1/conversations", who)
        self.ask("what dan sees of eve", f"/api/v1/accounts/{self.ids['eve']}/statuses", "dan")
        self.ask("what ben sees of eve", f"/api/v1/accounts/{self.ids['eve']}/statuses", "ben")

    def quotes(self):
        """A post that only followers may quote, a quote of it, and another quote from which its author withdrew it."""
        quoted = self.filling.post("ada", status="Earl Grey", quote_approval_policy="followers")
        path = f"/api/v1/statuses/{quoted['id']}"
        for text in ("I agree", "I do not"):
            quote = self.filling.post("ben", status=text, quoted_status_id=quoted["id"])
            if text == "I do not":
                self.form(f"{path}/quotes/{quote['id']}/revoke", "ada")
            self.ask_readers(f"a quote that says {text!r}", quote, "ada", "dan")
        self.ask_readers("a quoted post", quoted, "ben", "dan")
        self.ask("the quotes of a post", f"{path}/quotes", "ada")

    def polls(self):
        """A poll with one choice and one with several, and votes in both."""
        common = {"poll[expires_in]": POLL_TIME}
        one = self.filling.post("ada", **{"status": "Tea?", "poll[options][]": ["yes", "no"], **common})
        options = {"poll[options][]": ["Monday", "Tuesday", "Friday"], "poll[multiple]": "true"}
        several = self.filling.post("eve", **{"status": "When?", **options, **common})
        votes = {one["id"]: {"ben": 0, "dan": 1, "eve": 0}, several["id"]: {"ada": [0, 2], "dan": 2}}
        for poll, people in votes.items():
            for who, choices in people.items():
                self.form(f"/api/v1/polls/{poll}/votes", who, **{"choices[]": choices})
        for name, poll, who in (("one choice", one, "ben"), ("one choice", one, "cleo"), ("several choices", several, "ada")):
            self.ask(f"a poll with {name}, as {who} sees it", f"/api/v1/polls/{poll['id']}", who)
        self.ask("the post with a poll", f"/api/v1/statuses/{one['id']}", "ada")

    def picture(self, who, **fields):
        """Uploads a picture that is so large that the server also makes a small one."""
        return self.must("POST", "/api/v2/media", multipart({"file": gradient(900, 700)}, **fields), who, MULTIPART)

    def ask_picture(self, name, attachment):
        """Asks for both sizes of a picture. Its address may have a key, so nobody needs to sign in."""
        for size, member in (("full", "url"), ("small", "preview_url")):
            address = urllib.parse.urlsplit(attachment[member])
            self.filling.ask(f"{name}, {size}", "GET", address.path + (f"?{address.query}" if address.query else ""))

    def pictures(self):
        """Pictures in files: in a post for everybody, in one for few, and on a profile."""
        for visibility in ("public", "direct"):
            picture = self.picture("eve", description=f"a {visibility} gradient", focus="-0.5,0.25")
            fields = {"status": f"@ada a {visibility} picture", "visibility": visibility, "media_ids[]": picture["id"]}
            post = self.filling.post("eve", **fields)
            self.ask_readers(f"a post with a {visibility} picture", post, "ada")
            seen = self.must("GET", f"/api/v1/statuses/{post['id']}", who="ada")
            self.ask_picture(f"a {visibility} picture", seen["media_attachments"][0])
        faces = multipart({"avatar": gradient(120, 120), "header": gradient(300, 100)}, display_name="Eve")
        self.must("PATCH", "/api/v1/accounts/update_credentials", faces, "eve", MULTIPART)
        eve = self.must("GET", "/api/v1/accounts/verify_credentials", who="eve")
        for member in ("avatar", "header"):
            self.filling.ask(f"eve's {member}", "GET", urllib.parse.urlsplit(eve[member]).path)
        unused = self.picture("eve", description="in no post yet")
        self.ask("a picture that is in no post yet", f"/api/v1/media/{unused['id']}", "eve")

    def scheduled_posts(self):
        """A scheduled post with a poll, and one with a picture."""
        path, later = "/api/v1/scheduled_statuses", {"scheduled_at": SCHEDULED_TIME}
        poll = {"poll[options][]": ["red", "blue"], "poll[expires_in]": 3_600, "poll[hide_totals]": "true"}
        self.filling.post("eve", **{"status": "Which one?", "visibility": "private", **poll, **later})
        picture = self.picture("eve", description="for later")
        pictured = self.filling.post("eve", **{"status": "with a picture", "spoiler_text": "later", "media_ids[]": picture["id"], **later})
        self.ask("posts for later", path, "eve")
        self.ask("a post for later", f"{path}/{pictured['id']}", "eve")
        self.ask("somebody else's post for later", f"{path}/{pictured['id']}", "ada")

    def lists(self):
        """A list of people with its timeline."""
        made = self.form("/api/v1/lists", "ada", title="Friends", replies_policy="none", exclusive="true")
        path = f"/api/v1/lists/{made['id']}"
        # Only people whom one follows can be on a list.
        for name in ("ben", "eve"):
            self.form(f"/api/v1/accounts/{self.ids[name]}/follow", "ada")
        self.form(f"{path}/accounts", "ada", **{"account_ids[]": [self.ids["ben"], self.ids["eve"]]})
        self.ask("lists", "/api/v1/lists", "ada")
        self.ask("the people on a list", f"{path}/accounts", "ada")
        self.ask("the posts of a list", f"/api/v1/timelines/list/{made['id']}?limit=5", "ada")
        self.ask("lists with somebody", f"/api/v1/accounts/{self.ids['ben']}/lists", "ada")

    def filters(self):
        """Filters by words and by a single post, one that warns and one that hides."""
        post = self.filling.post("ben", status="a post about cabbage")
        words = {"keywords_attributes[0][keyword]": "cabbage", "keywords_attributes[0][whole_word]": "true"}
        for title, action, context in (("Food", "warn", "home"), ("Vegetables", "hide", "public")):
            made = self.form("/api/v2/filters", "dan", **{"title": title, "filter_action": action, "context[]": [context], **words})
        self.form(f"/api/v2/filters/{made['id']}/statuses", "dan", status_id=post["id"])
        self.ask("filters", "/api/v2/filters", "dan")
        self.ask("filters, as older apps know them", "/api/v1/filters", "dan")
        self.ask("posts that a filter names", f"/api/v2/filters/{made['id']}/statuses", "dan")
        self.ask_readers("a filtered post", post, "dan")

    def profile(self):
        """Users' profiles, their notes about others, and their preferences."""
        fields = {"fields_attributes[0][name]": "Home", "fields_attributes[0][value]": "https://example.org/dan", "bot": "true"}
        preferences = {"source[privacy]": "unlisted", "source[language]": "fr", "source[sensitive]": "true", "discoverable": "false"}
        self.form("/api/v1/accounts/update_credentials", "dan", "PATCH", note="@ada knows me", **fields, **preferences)
        pinned = self.filling.post("dan", status="first on my profile #garden")
        self.form(f"/api/v1/statuses/{pinned['id']}/pin", "dan")
        self.form(f"/api/v1/accounts/{self.ids['eve']}/endorse", "dan")
        self.form("/api/v1/featured_tags", "dan", name="garden")
        self.form(f"/api/v1/accounts/{self.ids['eve']}/note", "dan", comment="met at the market")
        self.form(f"/api/v1/accounts/{self.ids['eve']}/follow", "dan", notify="true", reblogs="false", **{"languages[]": ["de", "en"]})
        self.form(f"/api/v1/statuses/{pinned['id']}/mute", "dan")
        self.form("/api/v1/markers", "dan", **{"home[last_read_id]": pinned["id"], "notifications[last_read_id]": pinned["id"]})
        dan, related = f"/api/v1/accounts/{self.ids['dan']}", "&".join(f"id[]={self.ids[name]}" for name in ("ada", "ben", "cleo", "eve"))
        for name, path in {
            "dan's own account": "/api/v1/accounts/verify_credentials",
            "preferences": "/api/v1/preferences",
            "pinned posts": f"{dan}/statuses?pinned=true",
            "recommended people": f"{dan}/endorsements",
            "featured hashtags": f"{dan}/featured_tags",
            "relationships": f"/api/v1/accounts/relationships?{related}",
            "reading positions": "/api/v1/markers?timeline[]=home&timeline[]=notifications",
        }.items():
            self.ask(name, path, "dan")

    def notifications(self):
        """A policy that holds back what strangers say, and a subscription for notifications while the app is closed."""
        self.must("PATCH", "/api/v2/notifications/policy", {"for_not_following": "filter", "for_new_accounts": "accept"}, "eve")
        self.filling.post("ben", status="@eve you do not know me")
        keys = {f"subscription[keys][{name}]": key for name, key in PUSH_KEYS.items()}
        alerts = {"data[alerts][mention]": "true", "data[alerts][follow]": "true"}
        # By the policy `none` servers send nothing to this address.
        endpoint = {"subscription[endpoint]": "https://push.example/eve", "data[policy]": "none"}
        self.form("/api/v1/push/subscription", "eve", **endpoint, **keys, **alerts)
        self.ask("the push subscription", "/api/v1/push/subscription", "eve")
        self.ask("the notification policy", "/api/v2/notifications/policy", "eve")
        self.ask("who asks to be heard", "/api/v1/notifications/requests", "eve")
        for who in ("ada", "cleo", "dan", "eve"):
            self.ask(f"{who}'s notifications in groups", f"/api/v2/notifications?{NO_POLLS}", who)

    def topics(self):
        """A topic that only some people can read."""
        for arguments in (["create", "board", "--private"], ["grant", "board", "--post", "ada"], ["grant", "board", "--read", "dan"]):
            self.operator("topic", *arguments)
        post = self.filling.post("ada", status="for the #board", topic="board")
        self.ask_readers("a post of a private topic", post, "ada", "dan", "ben")
        self.ask("a private topic", "/api/v1/timelines/tag/board", "dan")

    def moderation(self):
        """A suspended account, a post that a moderator deleted, and the site's rules."""
        self.filling.person("fay", "user")
        bad, worse = (self.filling.post("fay", status=f"{word} news") for word in ("bad", "worse"))
        self.filling.delete_as_moderator("cleo", worse)
        fay = self.must("GET", "/api/v1/accounts/verify_credentials", who="fay")["id"]
        self.operator("user", "disable", "fay")
        self.operator("site", "--name", "Elm Street", "--description", "For neighbours", "--rule", "Be kind.", "--rule", "No adverts.")
        self.ask_readers("a post of a suspended person", bad, "ada")
        self.ask_readers("a post that a moderator deleted", worse, "ada")
        self.ask("a suspended person", f"/api/v1/accounts/{fay}", "ada")
        self.ask("a suspended person's key", "/api/v1/accounts/verify_credentials", "fay")
        self.ask("the rules", "/api/v1/instance/rules", "ada")

    def invitations(self):
        """Somebody who came by an invitation, which is still good for others."""
        made = json.loads(self.operator("invite", "--people", "50", "--days", "365", "--note", "the choir", "--json"))
        about = {"client_name": "Compatibility", "redirect_uris": "urn:ietf:wg:oauth:2.0:oob", "scopes": "read write"}
        application = self.form("/api/v1/apps", None, **about)
        shown = {name: application[name] for name in ("client_id", "client_secret")}
        self.filling.keys["an application"] = self.form("/oauth/token", None, grant_type="client_credentials", **shown)["access_token"]
        code = next(made[name] for name in ("invitation", "code") if name in made)
        person = {"username": "gus", "password": "a password of many words for gus", "agreement": True, "invite_code": code}
        self.filling.keys["gus"] = self.must("POST", "/api/v1/accounts", person, "an application")["access_token"]
        self.ask("who came by an invitation", "/api/v1/accounts/verify_credentials", "gus")
        # Names of staff are refused, but only after the invitation was found to be good. So nothing changes.
        for name, shown in {"a good invitation": code, "an unknown invitation": "nonsense"}.items():
            body = {**person, "username": "administrator", "invite_code": shown}
            self.filling.ask(name, "POST", "/api/v1/accounts", body=body, **{"as": "an application"}, changes=["error", "description"])

    def operator(self, *arguments):
        """Returns the output of a `starling admin` command."""
        connection = self.filling.cluster.connection(operator=True)
        return self.filling.cluster.program.must("admin", *arguments, *connection)
