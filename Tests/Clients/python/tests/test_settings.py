import json
import os
import subprocess
import tempfile
import unittest
import unittest.mock
from pathlib import Path

from starling import ConfigurationError
from starling.settings import find

SERVERS = [{"name": "a", "client": "10.0.0.1:7460", "http": "10.0.0.1:7480", "publicKey": "k" * 40}]


class SettingsTests(unittest.TestCase):
    """Nothing here connects."""

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.saved = self.folder / "starling"
        self.saved.mkdir()
        self.environment = {"XDG_CONFIG_HOME": folder.name}

    def write(self, name, content):
        path = self.folder / name
        path.write_text(content if isinstance(content, str) else json.dumps(content))
        return str(path)

    def plan(self, name, servers=SERVERS):
        return self.write(name, {"cluster": "00000000000000ff", "servers": servers})

    def save_context(self):
        self.write("starling/context.json", {"servers": ["10.0.0.1:7460"], "client-file": self.plan("saved.json")})

    def find(self, *servers, **arguments):
        return find(servers, environment=self.environment, **arguments)

    def assert_refused(self, *words, **arguments):
        with self.assertRaises(ConfigurationError) as raised:
            settings = self.find(**arguments)
            settings.http()
            settings.native()
        for word in words:
            self.assertIn(word, str(raised.exception))

    def test_says_what_to_do_without_a_cluster(self):
        self.assert_refused("starling demo", "STARLING_CLIENT_FILE")

    def test_finds_what_the_demo_saved(self):
        self.save_context()
        settings = self.find()
        self.assertEqual((settings.http(), settings.cluster, settings.token), (["10.0.0.1:7480"], 255, ""))
        self.assertEqual(settings.native(), [("10.0.0.1:7460", "k" * 40)])

    def test_a_demo_that_was_killed_is_no_cluster(self):
        ended = subprocess.Popen(["true"])
        ended.wait()
        for process, is_there in ((os.getpid(), True), (ended.pid, False)):
            self.write("starling/context.json", {"servers": ["10.0.0.1:7460"], "client-file": self.plan("saved.json"), "pid": process})
            if is_there:
                self.assertEqual(self.find().http(), ["10.0.0.1:7480"])
            else:
                self.assert_refused("starling demo")

    def test_without_a_saved_cluster_it_is_that_of_the_machines_own_server(self):
        other = [{**SERVERS[0], "http": "10.0.0.2:7480"}]
        with unittest.mock.patch("starling.sources.MACHINE", Path(self.plan("machine.json", other))):
            self.assertEqual(self.find().http(), ["10.0.0.2:7480"])
            self.save_context()
            self.assertEqual(self.find().http(), ["10.0.0.1:7480"])

    def test_the_environment_wins_over_what_was_saved_and_an_argument_over_both(self):
        self.save_context()
        other = [{**SERVERS[0], "client": "10.0.0.2:7460", "http": "10.0.0.2:7480"}]
        self.environment["STARLING_CLIENT_FILE"] = self.plan("other.json", other)
        self.assertEqual(self.find().http(), ["10.0.0.2:7480"])
        self.assertEqual(self.find(client_file=self.folder / "saved.json").http(), ["10.0.0.1:7480"])
        self.assertEqual(self.find("http://10.0.0.3:80").http(), ["http://10.0.0.3:80"])

    def test_a_servers_address_for_native_clients_is_not_taken_for_that_of_its_pages(self):
        self.save_context()
        self.environment["STARLING_SERVERS"] = "10.0.0.1:7460"
        self.assertEqual(self.find().http(), ["10.0.0.1:7480"])
        self.environment["STARLING_SERVERS"] = "10.0.0.9:7460"
        self.assert_refused("10.0.0.9:7460", "STARLING_WEB")
        self.environment["STARLING_WEB"] = "https://starling.example"
        self.assertEqual(self.find().http(), ["https://starling.example"])

    def test_a_missing_or_damaged_key_does_not_mean_no_encryption(self):
        for key in ("", "short"):
            self.environment["STARLING_CLIENT_FILE"] = self.plan("keyless.json", [{**SERVERS[0], "publicKey": key}])
            self.assert_refused("public key", "10.0.0.1:7460")
        self.environment["STARLING_CURVE"] = "no"
        self.assertEqual(self.find().native(), [("10.0.0.1:7460", "")])

    def test_a_token_of_a_login_is_shown_only_to_the_cluster_of_the_login(self):
        self.save_context()
        login = {"name": "ann", "token": "secret", "servers": "10.0.0.1:7460"}
        self.write("starling/login.json", login)
        self.assertEqual(self.find().token, "secret")
        self.assertEqual(self.find(token="other").token, "other")
        self.assertEqual(self.find("http://10.0.0.3:80").token, "")
        self.environment["STARLING_CLIENT_FILE"] = self.plan("other.json")
        self.write("starling/login.json", login | {"servers": "10.0.0.9:7460"})
        self.assertEqual(self.find().token, "")

    def test_a_token_may_stand_in_a_file_and_stands_alone(self):
        self.save_context()
        self.environment["STARLING_TOKEN_FILE"] = self.write("token", "secret\n")
        self.assertEqual(self.find().token, "secret")
        self.write("token", "Bearer secret")
        self.assert_refused("only a token")
        self.environment["STARLING_TOKEN_FILE"] = str(self.folder / "nowhere")
        self.assert_refused("nowhere", "STARLING_TOKEN_FILE")

    def test_the_config_file_is_read_as_people_write_it(self):
        self.plan("file.json")
        self.write(
            "starling/config.yaml", "# mine\nclient-file: ../file.json  # relative\nrequest-timeout: '3'\ntrusted-proxies:\n  - 10.0.0.1\n"
        )
        settings = self.find()
        self.assertEqual((settings.http(), settings.request_timeout), (["10.0.0.1:7480"], 3.0))
        self.write("starling/config.yaml", "{client-file: x}")
        self.assert_refused("config.yaml, line 1")
        self.write("starling/config.yaml", "client-file: ../file.json\nrequest-timeout: soon")
        self.assert_refused("request-timeout", "'soon'")

    def test_what_is_no_client_file_is_named(self):
        self.environment["STARLING_CLIENT_FILE"] = self.write("plan.json", "[1]")
        self.assert_refused("plan.json", "STARLING_CLIENT_FILE", "cluster plan")
        self.environment["STARLING_CLIENT_FILE"] = "nowhere.json"
        self.assert_refused("nowhere.json")
