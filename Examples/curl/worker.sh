#!/usr/bin/env bash
# worker.sh SERVER QUEUE COMMAND...: the command reads a job, and prints its result.
set -euo pipefail
api=$1/v1 queue=queues/$2 tmp=$(mktemp -d)
trap 'rm -r "$tmp"; jobs -p | xargs -r kill' EXIT
post() { # PATH [OPTION...]: sends its input, repeats it during an outage, and fails if it is refused
    curl -sS -m 30 --retry 300 --retry-delay 1 --retry-all-errors --json @- -o "$tmp/reply" "$api/$1" "${@:2}"
    jq 'select(.code) | error(.error)' "$tmp/reply"
}
post sessions <<<'{"timeout": 30}'
session=$(jq -r .session "$tmp/reply")
# The session holds the job, so keep it for as long as this script lives.
while sleep 5 && kill -0 $$; do curl -s -m 5 -o /dev/null -X POST "$api/sessions/$session/keep-alive" || true; done &
for ((n = 1; ; n++)); do
    post "$queue/take" -H "Starling-Session: $session" -H "Starling-Sequence: $n" -H "Starling-Acknowledged: $((n - 1))" \
        <<<"{\"worker\": \"$HOSTNAME $$\", \"timeout\": 20, \"attempts\": 3}"
    [[ $(jq -r .status "$tmp/reply") == job ]] || continue
    jq -j .job "$tmp/reply" >"$tmp/job"
    if JOB_ID=$(jq -r .id "$tmp/reply") "${@:3}" <"$tmp/job" >"$tmp/result"; then
        jq --rawfile result "$tmp/result" '{ticket, result: $result}' "$tmp/reply" | post "$queue/finish"
    else
        jq --arg status $? '{ticket, attempts, error: "exit status \($status)"}' "$tmp/reply" | post "$queue/fail"
    fi
done
