#!/usr/bin/env bash
# The commands of the manual with what comes of them, and the options of newer servers.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

streams=(F F_MIRROR F_HITS F_PLANS F_TWO)
gone "${streams[@]}"
add=(nats stream add --defaults --replicas "$REPLICAS")
limits=(--limit-consumer-max-pending 100)
# nats-server applies this limit to the consumer of a mirror, and then refuses that consumer (error 10082).
if [[ ${STORE:-} == upstream ]]; then limits=(); fi

check "stream with many options" "${add[@]}" F --subjects 'f.*' --metadata a=b --compression s2 --first-sequence 1000 \
    --transform-source 'f.*' --transform-destination 'g.{{wildcard(1)}}' "${limits[@]}" \
    --allow-msg-ttl --allow-batch --allow-fast --allow-direct
expect "first sequence" 'Sequence: 1,?000' nats pub -J f.a one
check "message with a time to live" nats pub -J f.b two -H Nats-TTL:1s
check "another message" nats pub -J f.c three
eventually "the second has ended" 'd["state"]["messages"] == 2' nats stream info F --json
expect "gaps" '1,?001' nats stream gaps F -f --no-progress
expect "transformed subjects" 'g\.c' nats stream subjects F

check "mirror" "${add[@]}" F_MIRROR --mirror F --allow-direct --allow-mirror-direct
eventually "it has caught up" 'd["state"]["last_seq"] == 1002' nats stream info F_MIRROR --json
check "promotion" nats stream edit F_MIRROR --no-mirror -f
check "change of retention" nats stream edit F_MIRROR --retention interest -f
eventually "nobody is interested" 'd["state"]["messages"] == 0' nats stream info F_MIRROR --json

check "consumer with many options" nats consumer add F c --pull --defaults --filter g.a --filter g.c --max-pending 50 \
    --backoff linear --backoff-steps 5 --backoff-min 1m --backoff-max 5m --max-pull-batch 10 --inactive-threshold 1h
check "pause" nats consumer pause F c 1h -f
json "it is paused" 'd["paused"]' nats consumer info F c --json
check "resume" nats consumer resume F c -f
check "reset" nats consumer reset F c --sequence 1002 -f
expect "it goes on there" 'three' nats consumer next F c

check "backup" nats stream backup F "$work/backup" --consumers --no-progress
gone F
check "restore" nats stream restore "$work/backup" --no-progress
json "the consumer is back" 'd["ack_floor"]["stream_seq"] == 1002' nats consumer info F c --json

expect "atomic batches" 'msgs/sec' nats bench js pub batch f.x --stream F --batch 50 --msgs 500 --no-progress
json "all of them are there" 'd["state"]["messages"] == 502' nats stream info F --json

check "stream of counters" "${add[@]}" F_HITS --subjects 'fhits.*' --allow-counter --allow-direct
check "increment" nats counter incr fhits.a 41
expect "sum" '42' nats counter incr fhits.a 1
check "stream of schedules" "${add[@]}" F_PLANS --subjects 'fplans.*' --allow-schedules
check "schedule" nats pub --schedule-every 1s --schedule-dest fplans.tick fplans.often tick
eventually "it has fired" 'd["state"]["num_subjects"] == 2' nats stream info F_PLANS --json

check "backup of the account" nats account backup "$work/account" -f
# The restore refuses to begin where one of the backup's streams exists.
find "$work/account" -mindepth 1 -maxdepth 1 ! -name F_HITS ! -name F_PLANS -exec rm -r {} +
gone F_HITS F_PLANS
check "restore of the account" nats account restore "$work/account"
expect "the counter goes on" '43' nats counter incr fhits.a 1

if ((REPLICAS > 1)); then
    check "stream with a node to spare" nats stream add F_TWO --subjects ftwo --replicas 2 --defaults
    check "its message" nats pub -J ftwo one
    peer=$(bounded nats stream info F_TWO --json | python3 -c 'import json, sys; print(json.load(sys.stdin)["cluster"]["replicas"][0]["name"])')
    check "peer-remove" nats stream cluster peer-remove F_TWO "$peer" -f
    eventually "another node has its place" \
        "[r['current'] and r['name'] != '$peer' for r in d['cluster']['replicas']] == [True] and d['state']['messages'] == 1" \
        nats stream info F_TWO --json
    for count in 1 "$REPLICAS"; do
        check "$count replicas" nats stream edit F --replicas "$count" -f
        eventually "they are there" "'desired' not in d['cluster'] and len(d['cluster'].get('replicas', [])) == $count - 1" \
            nats stream info F --json
    done
    expect "step-down of the stream" 'New leader' nats stream cluster step-down F
    expect "step-down of the consumer" 'New leader' nats consumer cluster step-down F c
    check "balance" nats stream cluster balance
    json "nothing is lost" 'd["state"]["messages"] == 502' nats stream info F --json
fi
gone "${streams[@]}"

finish
