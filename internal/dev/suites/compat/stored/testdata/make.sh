#!/bin/bash
# Writes the fixtures of a release; see README.md.
#
#	./make.sh RELEASE ASSAY BUGGY_ASSAY
set -eu
release=$1 archive=$PWD/$1.tar.gz
tmp=$(mktemp -d)
trap 'rm -rf "$tmp"' EXIT
mkdir "$tmp"/{bin,buggy,out}
cp "$2" "$tmp/bin/assay" # the files record the name of the command
cp "$3" "$tmp/buggy/assay"
cd "$tmp/out"
PATH=$tmp/bin:$PATH
setting=--setting
if [ "$release" = 5a10829 ]; then setting=--profile; fi

# judged runs a command that may end with any verdict, but must not fail.
judged() { "$@" >/dev/null || [ $? -le 2 ]; }
# run NAME FLAGS... leaves runs/NAME.
run() {
	judged assay run -q --seed 1 --duration 4s --rate 100 --keys 2 --out new $setting "${@:2}"
	mkdir -p runs && mv new/* "runs/$1" && rmdir new
}
run held abd --nemesis all --duration 12s --rate 60
run broken majority-lww --nemesis clock
run calm abd
run bank caspaxos --workload bank --nemesis partition
run siblings causal-siblings --workload siblings --nemesis kill
run members abd --nodes 4 --n 3 --nemesis join,leave,slowdisk,bitflip --duration 12s --rate 40

mkdir histories
for format in assay jsonl edn; do assay convert -q runs/broken "histories/broken.$format"; done
# Since release 7, a history without times, or without their unit, has version 3.
# Since release 8, the JSON lines of one without a unit have version 2.
cat >"$tmp/unitless.jsonl" <<EOF
{"process": 0, "type": "invoke", "f": "write", "value": 1, "time": 1000000}
{"process": 0, "type": "ok", "f": "write", "value": 1, "time": 1300000}
EOF
sed 's/, "time": [0-9]*//' "$tmp/unitless.jsonl" >"$tmp/untimed.jsonl"
for name in unitless untimed; do
	for format in assay jsonl; do assay convert -q "$tmp/$name.jsonl" "histories/$name.$format"; done
done

judged assay matrix -q ${setting}s one-one,abd --nemesis none,partition --nodes 3 --runs 2 --duration 2s \
	--claims linearizable --prices=false --out '' --save matrix

PATH=$tmp/buggy:$PATH judged assay nightly -q --world sim ${setting}s abd --budget "${BUDGET:-20s}" --workers 1 --date 2026-01-01 --dir nightly
test -s nightly/failing.json
rm -rf nightly/*/runs nightly/*/matrix.*

if [ "$release" != 5a10829 ]; then
	hunt() { judged assay hunt -q --jobs 1 --seeds 8 --block 4 --shrink-time 0 "$@"; }
	for i in 0 1; do hunt --setting one-one --claims linearizable --nemesis partition --keep-going --shard $i/2 --out shards; done
	rm -rf shards/*/*/
	hunt --setting one-one --claims linearizable --nemesis partition --shrink-time 3s --out hunt --known cases/broken
	PATH=$tmp/buggy:$PATH hunt --setting abd --nemesis power --seeds 200 --shrink-time 3s --out hunt --known cases/fixed
	rm -rf hunt
fi

if [ "$release" != 5a10829 ] && [ "$release" != 7d02515 ]; then
	mkdir inputs
	for name in postgres redis; do (mkdir "inputs/$name" && cd "inputs/$name" && assay init "$name" >/dev/null); done
	echo '- {name: restart, faults: [[kill:one], [none, link:delay@throughout]], load: {nodes: [3, 5]}}' >inputs/scenarios.yaml
	hunt --setting abd --scenario-file inputs/scenarios.yaml --out hunt
	rm -rf hunt
fi

if assay help nightly | grep -q assay-accepted.yaml; then
	cat >inputs/assay-accepted.yaml <<-EOF
		- failure: converges-2026-01-01
		  needs: []
		  claims: [converges]
		  reason: Repair skips tombstones.
		  until: 2026-03-31
		- needs: [power]
		  claims: [linearizable, no-lost-write]
		  reason: Nodes skip fsync.
	EOF
	# The release must understand the file.
	(cd inputs && judged assay nightly -q --world sim --settings abd --budget 5s --date 2026-01-01 --dir "$tmp/accepted")
	grep -q 'accepts failures that need power' "$tmp/accepted/2026-01-01/summary.json"
fi

mkdir store && cd store
address=127.0.0.1:${PORT:-17801}
assay node --print-config --cluster fixture --stamps causal --write-back=false --data data --timeout 30s \
	--keyspace 'cas/ protocol=caspaxos' --listen-client "$address" --listen-peer 127.0.0.1:0 >node.yaml
assay node --config node.yaml 2>/dev/null &
node=$!
trap 'kill $node 2>/dev/null || true; rm -rf "$tmp"' EXIT
call() { curl -fsS --noproxy '*' --retry 20 --retry-connrefused --retry-delay 1 "http://$address/v1/$1" "${@:2}"; }
token() { call "kv/$1" -o /dev/null -D - | tr -d '\r' | sed -n 's/^X-Assay-Context: //ip'; }
call kv/plain -X PUT -d one
call kv/pair -X PUT -d left
token pair >token # it has seen "left" only
call kv/pair -X PUT -d right
call kv/gone -X PUT -d old
call kv/gone -X DELETE -H "X-Assay-Context: $(token gone)"
call cas/cas/lock -d '{"absent": true, "value": "owner"}'
kill $node && wait $node
cd ..

find . \( -name '*.html' -o -name '*.svg' -o -name '*.md' -o -name '*.txt' -o -name '*.xml' \) -delete
tar --sort=name --owner=0 --group=0 --numeric-owner --mtime=2026-01-01 -c -- * | gzip -9n >"$archive"
