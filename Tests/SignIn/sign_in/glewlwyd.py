"""Debian's Glewlwyd, a real OpenID provider. It listens on the loopback interface."""

import shutil
import sqlite3
from contextlib import ExitStack, closing
from pathlib import Path

from servers import Process, clean_environment
from servers.instances import openssl
from servers.person import PASSWORD
from servers.provider import CLIENT
from servers.server import request

from .visitor import require

# `script/bootstrap verify` unpacks the program, and installs its pages.
PACKAGE = Path(__file__).resolve().parents[3] / ".build/glewlwyd/usr"
PAGES = Path("/usr/share/glewlwyd")
SECRET = "secret-of-the-client"
MODULES = {"user": "user", "client": "client", "user_auth_scheme": "scheme", "plugin": "plugin"}
TYPES = {"html": "text/html", "css": "text/css", "js": "application/javascript", "json": "application/json"}


class Glewlwyd(ExitStack):
    """Its name is `localhost`, so browsers take it for another site than 127.0.0.1, and withhold cookies as they would in reality."""

    def __init__(self, folder: Path, port: int) -> None:
        super().__init__()
        self.folder, self.port, self.address = folder, port, f"http://localhost:{port}"
        self.issuer = f"{self.address}/api/oidc"
        self.session: dict[str, str] = {}

    def start(self, redirect: str) -> None:
        require((PACKAGE / "bin/glewlwyd").exists(), "Glewlwyd is missing: run script/bootstrap verify")
        # It serves no symbolic links.
        shutil.copytree(PAGES / "webapp", self.folder / "pages", ignore=shutil.ignore_patterns("config.json", "*.map"))
        shutil.copy(PAGES / "templates/config.json", self.folder / "pages")
        with closing(sqlite3.connect(self.folder / "database")) as database:
            schema = (PACKAGE / "share/dbconfig-common/data/glewlwyd/install/sqlite3").read_text()
            database.executescript(f"PRAGMA synchronous = OFF; {schema}")
        (self.folder / "settings").write_text(self.settings())
        command: list[str | Path] = [PACKAGE / "bin/glewlwyd", "--config-file", self.folder / "settings"]
        process = self.enter_context(Process(command, self.folder / "glewlwyd.log", env=clean_environment(self.folder)))
        process.wait_until(lambda: request(self.address, "GET", "/config").status == 200, "Glewlwyd answers")
        # A new database has this account.
        self.post("auth", {"username": "admin", "password": "password"})
        self.post("mod/plugin", {"module": "oidc", "name": "oidc", "display_name": "OpenID", "parameters": self.plugin()})
        self.post("scope", {"name": "team", "display_name": "Team", "password_required": True, "password_max_age": 0, "scheme": {}})
        client = {"client_id": CLIENT, "name": "Starling", "confidential": True, "password": SECRET, "redirect_uri": [redirect]}
        self.post("client", client | {"authorization_type": ["code"], "token_endpoint_auth_method": ["client_secret_basic"], "scope": []})

    def add_user(self, name: str, full_name: str) -> None:
        user = {"username": name, "name": full_name, "email": f"{name}@team.example", "password": PASSWORD}
        self.post("user", user | {"scope": ["openid", "team"]})

    def post(self, path: str, document: object) -> None:
        response = request(self.address, "POST", f"/api/{path}/", document, self.session)
        require(response.status == 200, f"Glewlwyd answered {path} with {response.status}: {response.text}")
        self.session = self.session or {"Cookie": response.headers["Set-Cookie"].partition(";")[0]}

    def settings(self) -> str:
        modules = "\n".join(f'{name}_module_path="{PACKAGE}/lib/glewlwyd/{folder}"' for name, folder in MODULES.items())
        types = ", ".join(f'{{ extension=".{extension}"; mime_type="{kind}" }}' for extension, kind in TYPES.items())
        return f"""
            port={self.port}
            bind_address="127.0.0.1"
            external_url="{self.address}"
            login_url="login.html"
            api_prefix="api"
            static_files_path="{self.folder}/pages/"
            static_files_mime_types=({types})
            log_mode="console"
            log_level="INFO"
            cookie_secure=0
            session_key="GLEWLWYD_SESSION"
            admin_scope="g_admin"
            profile_scope="g_profile"
            hash_algorithm="SHA512"
            database={{ type="sqlite3"; path="{self.folder}/database" }}
            {modules}
        """

    def plugin(self) -> dict[str, object]:
        key = openssl("genrsa", "2048")
        return {
            "iss": self.issuer,
            "jwt-type": "rsa",
            "jwt-key-size": "256",
            "key": key.decode(),
            "cert": openssl("rsa", "-pubout", given=key).decode(),
            "jwks-show": True,
            "access-token-duration": 3600,
            "refresh-token-duration": 3600,
            "code-duration": 600,
            "auth-type-code-enabled": True,
            "allow-non-oidc": False,
            "pkce-allowed": True,
            "pkce-required": True,
            "subject-type": "public",
            "name-claim": "mandatory",
            "email-claim": "mandatory",
            "allowed-scope": ["openid", "team"],
        }
