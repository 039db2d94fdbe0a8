"""The base class of the tests, with a cluster for each subclass."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from promises.cluster import Cluster

ROOT = Path(__file__).resolve().parents[3]
SOON = 120


class Application(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="applications-")))
        cluster = cls.cluster = cls.enterClassContext(Cluster(os.environ["STARLING_PROGRAM"], cls.folder))
        paths = os.pathsep.join(map(str, (ROOT / "Clients/python", Path(__file__).parent)))
        cls.environment = cluster.environment | {"STARLING_CLIENT_FILE": str(cluster.client_file), "PYTHONPATH": paths}
        # As `npm install` does.
        shutil.copytree(ROOT / "Examples/node-shop", cls.folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("node_modules"))
        (cls.folder / "node_modules").mkdir()
        (cls.folder / "node_modules/starling").symlink_to(ROOT / "Clients/javascript")

    def start(self, *command, **more):
        environment = self.environment | more
        process = subprocess.Popen(command, cwd=self.folder, env=environment, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        return process

    def output(self, process):
        output = process.communicate(timeout=SOON)[0]
        self.assertEqual(process.returncode, 0, output)
        return output
