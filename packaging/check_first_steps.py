"""Checks a newcomer's first steps in a clean root, without settings or IPv6: the demo, and commands on a server's machine."""

from clean_root import CleanRoot

# Only root may read the operator file.
STORY = """
set -e
echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6
as_user='setpriv --reuid=nobody --regid=nogroup --clear-groups env HOME=/tmp/newcomer'
$as_user mkdir -p /tmp/newcomer
$as_user starling demo >/demo.log 2>&1 &
running=$!
trap 'cat /demo.log /server.log 2>/dev/null || true; kill $running 2>/dev/null || true' EXIT
until grep -q 'What to try' /demo.log; do kill -0 $running; sleep 0.2; done
$as_user starling topic welcome | grep 'Welcome!'
$as_user starling post --user ada 'at the demo'
$as_user starling timeline | grep 'at the demo'
kill $running
wait $running

mkdir -p /etc/starling
starling cluster plan --servers a=127.0.0.1:7440 --out /tmp/own >/dev/null
cp /tmp/own/client.json /tmp/own/operator.json /etc/starling/
chmod 600 /etc/starling/operator.json
starling serve --name a --data /tmp/data --plan /tmp/own/a.plan.json >/server.log 2>&1 &
running=$!
$as_user starling post --user ada 'at the server' --request-timeout 20
$as_user starling timeline | grep 'at the server'
# The program loads libcurl only now, and gets as far as the handshake only if both use the same OpenSSL.
$as_user starling follow ada --web https://127.0.0.1:7480 2>&1 | grep 'cannot be used: .*TLS'
if $as_user starling cluster invite b 2>/tmp/refused; then false; fi
grep '/etc/starling/operator.json.*sudo' /tmp/refused
starling cluster invite b 2>&1 | grep 'starling setup --join'
trap - EXIT
kill $running
wait $running
rm -r /etc/starling/client.json /etc/starling/operator.json
"""


def check(root: CleanRoot, folder: str = "/usr/bin") -> None:
    """`folder` contains the program."""
    root.must("the demo or a command", "sh", "-c", f"PATH='{folder}':$PATH\n{STORY}")
    print("the demo ran with its sample posts, and every user's commands found the server of the machine", flush=True)
