"""The provider's setup, and the flow through it."""

import zipfile
from io import BytesIO

from servers import NAMES
from servers.person import PASSWORD
from servers.provider import CLIENT, SECRET, Claims, person
from servers.provider_keys import Key

from ..scene import scene
from ..site import CALLBACK, HOUR, Site, code_in, link_in
from ..visitor import FIRST_SIGN_IN, OWN_ACCOUNT, require


@scene("provider")
def one_command_sets_it_up(site: Site) -> None:
    def refuses(reason: str, issuer: str, *options: str) -> None:
        result = site.command("admin", "provider", "set", issuer, "--client", CLIENT, *options, given=SECRET + "\n")
        require(result.returncode and reason in result.stderr, f"no refusal says {reason!r}: {result.stdout}{result.stderr}")

    site.open()
    provider, visitor = site.provider, site.visitor()
    refuses("does not answer", provider.issuer, "--anyone")
    provider.start()
    refuses("--anyone", provider.issuer)
    # This is no loopback address, but Linux would connect to the mock.
    refuses("must begin with https", f"http://0.0.0.0:{provider.port}", "--anyone")
    require(not provider.requests, f"a refused command has asked for {provider.requests}")
    refuses("another issuer", f"{provider.issuer}/other", "--anyone")
    require("/login/provider" not in visitor.open("/login").html, "a refused command has set the provider")

    said = site.set_provider("--label", "Team ID")
    require(site.address + CALLBACK in said, f"the command does not print the redirect address: {said}")
    shown = site.cluster.operate("admin", "provider", "show") + site.cluster.operate("admin", "provider", "show", "--json")
    require(provider.issuer in shown and SECRET not in said + shown, f"the commands print: {said}{shown}")
    visitor.open("/login")
    visitor.expect("Team ID")

    for groups in (["all"], ["staff-of-old"], None):
        guest = site.visitor(person("guest", groups=groups))
        guest.use_provider()
        guest.expect_refusal("admin")
        require(not guest.page.has_form(FIRST_SIGN_IN), f"somebody with the groups {groups} may join")
    for name, is_verified in (("ann", True), ("bob", False), ("cy", None)):
        text = site.from_provider(person(name, email_verified=is_verified)).open("/account/email").text
        require((f"confirmed address: {name}@team.example" in text) == bool(is_verified), f"with email_verified={is_verified}: {text}")


@scene("provider")
def apps_and_commands_sign_in(site: Site) -> None:
    site.open_with_provider("--only")
    ann = site.visitor(person("ann"))
    ann.open(ann.register_app())
    ann.visit(ann.link("/login/provider"))
    ann.go_on(FIRST_SIGN_IN)
    ann.expect_path("/oauth/authorize")
    ann.redeem(ann.authorize(ann.path))
    require(ann.api("GET", OWN_ACCOUNT)["username"] == "ann", "the app has another account")

    ann.create_key()
    ann.visit(ann.link("/login/provider"))
    ann.go_on("/account/keys")
    files = {"STARLING_CLIENT_FILE": str(site.cluster.client_file), "STARLING_WEB": f"http://127.0.0.1:{ann.server.web_port}"}
    for name, key in (("ann", "no-key"), ("ada", ann.shown_secret())):
        require(site.program.run("login", name, "--key", given=key + "\n", more=files).returncode, f"{name} signs in with a wrong key")
    site.program.must("login", "ann", "--key", given=ann.shown_secret() + "\n", more=files)
    site.program.must("post", "From the command line", more=files)
    require("From the command line" in ann.open("/@ann").text, "the command has not posted as ann")


@scene("provider", NAMES)
def callback_works_once_at_any_server(site: Site) -> None:
    site.open_with_provider()
    ann = site.visitor(person("ann"))
    callback = ann.callback("/login/provider?back=%2Fbookmarks")
    ann.server = site.cluster.servers["b"]
    ann.visit(callback)
    ann.server = site.cluster.servers["c"]
    ann.go_on(FIRST_SIGN_IN)
    ann.expect_name("ann")
    ann.expect_path("/bookmarks")

    phone, idle, busy = site.visitor(ann.claims), site.visitor(), site.visitor()
    busy.callback()
    callback, cookies = phone.callback(), dict(phone.cookies)
    for other in (idle, busy):
        other.visit(callback)
        other.expect_name(None)
    grants = dict(site.provider.codes)
    phone.visit(callback)
    phone.expect_name("ann")

    # Even a provider that accepts its code twice gives a copy of the cookies no session.
    site.provider.codes |= grants
    copy = site.visitor(at="b")
    copy.cookies = cookies
    copy.visit(callback)
    copy.expect_name(None)
    # The Back button signs nobody out.
    phone.visit(callback)
    phone.expect_name("ann")


@scene("provider")
def tokens_are_checked(site: Site) -> None:
    def signs_in() -> bool:
        phone = site.visitor(person("ann"))
        phone.use_provider()
        if not (is_signed_in := phone.name() == "ann"):
            phone.expect_refusal("admin")
        return is_signed_in

    site.open_with_provider()
    site.from_provider(person("ann"))
    provider = site.provider
    wrong: list[Claims] = [{"iss": provider.issuer + "/other"}, {"aud": "other"}, {"aud": [CLIENT, "other"], "azp": "other"}]
    wrong += [{"nonce": "other"}, {"exp": site.clock.now() - HOUR}]
    for provider.token_claims in wrong:
        require(not signs_in(), f"a token with {provider.token_claims} signs in")
    provider.token_claims, provider.user_claims = {}, {"sub": "other"}
    require(not signs_in(), "the claims of another subject count")
    provider.user_claims, provider.header = {}, {"alg": "none"}
    require(not signs_in(), "a token without a signature signs in")

    for algorithm in ("ES256", "RS256"):
        old, new = provider.key, Key(site.folder, algorithm)
        provider.key, provider.header = new, {}
        require(not signs_in(), f"an unpublished key for {algorithm} signs in")
        provider.published = [old, new]
        require(signs_in(), f"a new key for {algorithm} is not followed")
        provider.key, provider.header = Key(site.folder, algorithm), {"kid": new.id}
        require(not signs_in(), f"a wrong signature with {algorithm} signs in")
        provider.key, provider.header, provider.published = old, {}, [new]
        require(not signs_in(), "a withdrawn key signs in")
        provider.key = new


@scene("provider")
def refused_code_restarts_once(site: Site) -> None:
    site.open_with_provider()
    site.from_provider(person("ann"))
    for refusals, name in ((1, "ann"), (5, None)):
        site.provider.codes_to_refuse, site.provider.rounds = refusals, []
        phone = site.visitor(person("ann"))
        phone.visit("/login/provider?back=%2Fbookmarks")
        phone.expect_name(name)
        require(len(site.provider.rounds) == 2, f"{refusals} refusals cause {len(site.provider.rounds)} rounds")
        if name:
            phone.expect_path("/bookmarks")
        else:
            phone.link("/login")


@scene("provider")
def only_turns_other_ways_off(site: Site) -> None:
    site.open_with_provider()
    site.cluster.operate("admin", "sign-up", "open")
    site.from_provider(person("ann"))
    site.visitor().sign_in("ada", PASSWORD)
    # These forms were loaded in time.
    browser = site.visitor()
    password, sign_up = browser.form("/login", "/login"), browser.form("/signup", "/signup")
    browser.follow(browser.fill_in("/forgot-password", "/forgot-password", name="ann"))
    code, mail = browser.page.form("/login/code"), site.next_mail("ann@team.example", "/new-password")
    link, reset = (browser.form(link_in(mail, "/new-password"), action) for action in ("/login/link", "/new-password"))
    password.fill(name="ada", password=PASSWORD)
    sign_up.fill(display_name="Eve", name="eve", password=PASSWORD)
    code.fill(digits=code_in(mail))
    reset.fill(password=PASSWORD)

    site.set_provider("--only", "--label", "Team ID")
    for form in (password, sign_up, code, link, reset):
        browser.follow(browser.send(form))
        browser.expect_refusal("accepts only sign-ins through Team ID")
    key = browser.server.request("POST", "/api/starling/keys", {"name": "ada", "password": PASSWORD})
    require(key.status == 422 and "Team ID" in key.text, f"a key for a password is answered {key.status}: {key.text}")
    require('type="password"' not in browser.open("/login").html, "the page still asks for a password")
    require(site.names() == ["ann"], f"the accounts are {site.names()}")
    site.from_provider(person("bob")).expect_name("bob")


@scene("provider")
def suspended_member_appeals_and_downloads(site: Site) -> None:
    site.open_with_provider("--only")
    ann = site.from_provider(person("ann"))
    ann.fill_in("/home", "/posts", message="My last words")
    site.cluster.operate("admin", "user", "disable", "ann", "--reason", "Too loud")
    site.catch_up()
    ann.use_provider()
    ann.expect_refusal("suspended")
    appeal, data = ann.link("/login/appeal?pass="), ann.link("/login/data?pass=")

    ann.open(data)
    form = ann.page.form("/login/data")
    download = ann.server.request("POST", form.action, form.encoded()[0], form.encoded()[1] | {"Cookie": ann.cookie_header})
    require(download.status == 200, f"the download is answered {download.status}")
    content = download.body
    if zipfile.is_zipfile(BytesIO(content)):
        with zipfile.ZipFile(BytesIO(content)) as archive:
            content = b"".join(map(archive.read, archive.namelist()))
    require(b"My last words" in content, "the download lacks her post")

    ann.open(appeal)
    ann.require(ann.go_on("/login/appeal", comment="I will whisper"), 200)
    require("I will whisper" in site.cluster.operate("admin", "appeal", "list"), "the appeal has not arrived")
    ann.expect_name(None)
    site.pass_time(2 * HOUR)
    require(ann.send(form).status in (401, 403, 422), "the pass works after two hours")
