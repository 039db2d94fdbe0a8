"""Sets of stored data: the directories of a whole cluster, packed, beside what its program answered about them."""

import json
import re
import signal
import tarfile
import time

from servers import RECORDED_PORTS, Failed

from . import old_posts, recorded
from .cluster import Cluster
from .comparison import differences, without
from .filling import Filling
from .ordered import Ordered

SETS = ("stopped", "killed", "first-second")
# Members with the number of a notification. These are smaller than in aa2d04d7, whose numbers stay valid.
NUMBERS = {"id", "group_key", "most_recent_notification_id", "page_max_id", "page_min_id"}
# Spaces to which a server adds what dc5fc9c did not keep there, some seconds after its start.
COMPLETED = {"own", "reports", "settings"}
# The members that change with time, or with each start.
MOMENT = {"last_status_at", "history", "expired"}
# Timelines and lists are derived from the posts, and follow them within a moment; after a start, too. Seconds, for a busy machine.
SETTLING = 60
# The address of a picture that is not public.
PICTURE_KEY = re.compile(r"(/media/\d+(?:/small)?\?key=)[\w.-]+")
# Pages and default pictures have other addresses since dc5fc9c.
MOVED = [
    (r"SERVER/@\w+/(\d+)", r"SERVER/posts/\1"),
    (r"SERVER/@(\w+)", r"SERVER/users/\1"),
    (r"SERVER/tags/", "SERVER/topics/"),
    (r"SERVER/avatars/(\w+)\.png", r"SERVER/avatars/\1"),
    (r"SERVER/(headers/\w+\.png|assets/starling\.svg\?v=\w+)", "SERVER/a header"),
]


def answer(cluster, question, keys, number=0):
    """Returns a server's answer to a question, without the members that change from minute to minute."""
    headers = dict(question.get("headers", {}))
    if PICTURE_KEY.match(question["path"]):
        # A signature that names no reader ends with the upgrade. These pictures are in posts for ada.
        question = {**question, "path": question["path"].partition("?")[0], "as": "ada"}
    if "as" in question:
        headers["Authorization"] = "Bearer " + keys[question["as"]]
    server = cluster.names[number % len(cluster.names)]
    status, body, _ = cluster.ask(question["method"], with_own_types(question["path"]), question.get("body"), headers, server)
    return {"status": status, "body": without(anywhere(body, cluster), MOMENT | set(question.get("changes", [])))}


def with_own_types(path: str) -> str:
    """Stored notifications of Starling's own types must stay, but only apps that ask for them get them."""
    if not re.fullmatch(r"/api/v[12]/notifications(\?.*)?", path):
        return path
    return path + ("&" if "?" in path else "?") + "supported_types[]=mention"


def anywhere(value, cluster):
    """The same without the address of the server that happened to be asked."""
    if isinstance(value, dict):
        return {key: anywhere(item, cluster) for key, item in value.items()}
    if isinstance(value, list):
        return [anywhere(item, cluster) for item in value]
    if isinstance(value, str):
        for address in cluster.http.values():
            value = value.replace(address, "SERVER")
    return value


def told(name, value):
    """An answer as it is compared with those about a set."""
    value = with_plain_links(without_numbers(value))
    return formerly(value) if name.startswith("dc5fc9c") else value


def with_plain_links(value):
    """The same without pictures' signatures, and without the markup with which apps shorten a link's text.

    An entry in `differences.json` would excuse all of a long post.
    """
    if isinstance(value, list):
        return [with_plain_links(item) for item in value]
    if isinstance(value, dict):
        return {key: with_plain_links(item) for key, item in value.items()}
    if not isinstance(value, str):
        return value
    return re.sub(r'<span class="(?:invisible|ellipsis|)">([^<]*)</span>', r"\1", PICTURE_KEY.sub(r"\1", value))


def without_numbers(value):
    """The same without the numbers of notifications."""
    if isinstance(value, list):
        return [without_numbers(item) for item in value]
    if not isinstance(value, dict):
        return value
    is_notification = {"account", "created_at", "type"} <= value.keys()
    numbers = NUMBERS if is_notification or "most_recent_notification_id" in value else set()
    found = {key: without_numbers(item) for key, item in value.items() if key not in numbers}
    if isinstance(found.get("notifications"), dict):
        found["notifications"].pop("last_read_id", None)
    return found


def formerly(value):
    """Converts an answer to the form of dc5fc9c: with its old addresses, and without later features.

    These are groups of notifications, notifications of reports, and blurred pictures. A server makes those when it moves old pictures into
    files, some time after its start.
    """
    if isinstance(value, dict):
        later = {"group_key", "blurhash"} | ({"tuples"} if value.get("name") in COMPLETED else set())
        return {key: formerly(item) for key, item in value.items() if key not in later}
    if isinstance(value, list):
        return [formerly(item) for item in value if not (isinstance(item, dict) and item.get("type") == "admin.report")]
    if isinstance(value, str):
        for new, old in MOVED:
            value = re.sub(new, old, value)
    return value


def check(name, program, folder):
    """Starts the program on a copy of a set, and yields what it answers otherwise than the set's own program did."""
    recorded.unpack(f"data/{name}.tar.xz", folder)
    with Cluster(folder, program) as cluster:
        with_file = old_posts.servers_with_file(cluster)
        reopen(cluster)
        yield from check_answers(name, cluster)
        yield from old_posts.check_use(cluster, with_file)


def reopen(cluster, options=()):
    """Verifies the logs of an unpacked set, and starts its servers."""
    for server in cluster.names:
        cluster.program.must("operator", "log", "verify", cluster.folder / server)
    cluster.start(options=options)
    cluster.wait()


def check_answers(name, cluster):
    """Yields the answers that differ from the recorded ones, and damaged files."""
    known, ordered = recorded.read(f"data/{name}.json.xz"), Ordered.read()
    for number, question in enumerate(known["questions"]):
        settled = time.monotonic() + SETTLING
        while True:
            now = answer(cluster, question, known["keys"], number)
            found = list(differences(told(name, question["answer"]), told(name, now), question["name"]))
            if ordered.are_exactly(f"data/{name}.json.xz", question["name"], found) or time.monotonic() > settled:
                break
            time.sleep(0.2)
        yield from found
    yield from differences([], cluster.damage(), "what servers found damaged")


# Recording


def record(release, kind, program, folder):
    """Makes a set with a program: what it stores, and what it says about that."""
    with Cluster(folder, program, unused_port()) as cluster:
        make = first_second if kind == "first-second" else filled
        questions, keys = make(cluster)
        if kind == "stopped":
            cluster.stop()
        else:
            cluster.kill()
        if make is filled:
            old_posts.require_files(cluster)
    recorded.write(f"data/{release}-{kind}.json.xz", {"keys": keys, "questions": questions})
    pack(f"{release}-{kind}", folder)


def pack(name, folder):
    """Packs a cluster's folder without the program's home."""
    recorded.pack(f"data/{name}.tar.xz", folder, (part.name for part in sorted(folder.iterdir()) if part.name != "home"))


def filled(cluster):
    """Some of everything, with the posts in tuple files."""
    cluster.start()
    cluster.wait()
    filling = Filling(cluster)
    filling.all(between=lambda: [server.send_signal(signal.SIGUSR1) for server in cluster.processes.values()])
    old_posts.move_to_disk(filling)
    return answered(filling), filling.keys


def answered(filling):
    """The questions of a filling, each with the cluster's answer."""
    # Timelines and counts follow the posts within a moment.
    time.sleep(1)
    # Those that write are asked first now and last later: so all others find what these have written.
    questions = sorted(filling.questions, key=lambda question: "changes" in question)
    for number, question in reversed(list(enumerate(questions))):
        question["answer"] = without_sentence(answer(filling.cluster, question, filling.keys, number))
    return questions


def without_sentence(found):
    """The same answer without the sentence that tells people what was wrong. Programs go by the status and the code."""
    return {**found, "body": without(found["body"], {"error"})} if found["status"] >= 400 else found


def unused_port():
    """The first of a hundred ports that no recorded set has. A set names its ports, and two sets may be checked at once."""
    used = {first_port(file) for file in (recorded.HERE / "data").glob("*.tar.xz")}
    return next(port for port in RECORDED_PORTS if port not in used)


def first_port(file):
    """The first of the hundred ports that a packed set has."""
    with tarfile.open(file) as archive:
        client = archive.extractfile("plan/client.json")
        assert client is not None, "every set has its plan"
        return int(json.load(client)["servers"][0]["http"].split(":")[1]) // 100 * 100


def first_second(cluster):
    """Writes from the moment when that is possible until a second after the start, and asks for what was acknowledged."""
    began, questions = time.monotonic(), []
    cluster.start()
    while time.monotonic() < began + 1:
        fields = ["written in the first second", len(questions)]
        try:
            status, written, _ = cluster.ask("POST", "/v1/spaces/early/tuples", {"tuple": fields}, timeout=1)
        except (OSError, Failed):
            continue
        if status == 201:
            found = {"status": 200, "body": {"id": written["id"], "tuple": fields}}
            question = {"name": f"tuple {fields[1]}", "method": "POST", "path": "/v1/spaces/early/read"}
            questions.append({**question, "body": {"template": fields}, "answer": found})
    cluster.kill()
    if not questions:
        raise Failed("no write was acknowledged in the first second: is the machine busy? Try again")
    return questions, {}
