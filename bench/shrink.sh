#!/bin/bash
# Measures shrinking in the program world, on the bugs of the examples.
#
# Usage, on Linux with jq: bench/shrink.sh [CASE...]
#
# Each case is a long run with many faults and clients, in which one fault is enough for the bug.
# The shrink command gets one processor, and is interrupted when it has used $BUDGET CPU seconds
# (default 60). That includes the repetition of the original run, but no build. Runs and results stay
# in $OUT (default results/shrink-bench), where a later call reuses the original runs.
set -eu
cd "$(dirname "$0")/.."
budget=${BUDGET:-60} out=$(realpath -m "${OUT:-results/shrink-bench}") ticks=$(getconf CLK_TCK)

# A case is a directory under bench or examples, and the flags of its run. It uses the first seed that fails.
three="--nemesis partition@3s,kill@4s,pause@4s --clients 60 --rate 100 --duration 60s"
one="--nodes 1 --nemesis power@3s,pause@3s --clients 60 --duration 40s"
declare -A cases=(
	[primarybackup]="primarybackup --claims linearizable $three"
	[raft-leader]="raft --setting leader --claims linearizable $three"
	[raft-lease]="raft --setting lease --claims linearizable $three"
	[nats]="nats --setting default --claims no-lost-write --rate 50 $one"
	[etcd]="etcd --subject alone --setting v3.5.4 --claims linearizable --rate 200 $one"
)

size() { # of a run directory
	jq -r '"\(.schedule | length) faults, \(.clients) clients, \((.before_ns + .during_ns + .recovery_ns) / 1e8 | round / 10) s"' "$1/test.json" | tr '\n' ,
	jq -r '" \(.invoked) operations"' "$1/account.json"
}

measure() (
	name=$1
	read -r example flags <<<"${cases[$name]:?unknown case}"
	dir=$out/$name
	if [[ -d bench/$example ]]; then cd "bench/$example"; else cd "examples/$example"; fi
	go build -buildvcs=false -ldflags=-w -o "$out/$example.bin" .
	for seed in {1..10}; do
		[[ -d $dir/original ]] && break
		"$out/$example.bin" run --world program $flags --seed "$seed" --out "$dir/original" -q >/dev/null && status=0 || status=$?
		((status == 1)) || rm -rf "$dir/original"
		((status < 3))
	done
	original=$(echo "$dir"/original/*)
	"$out/$example.bin" run --world program $flags --nemesis none --duration 1s --out "$dir/small" -q >/dev/null || true # compiles the programs
	rm -rf "$dir/small"
	set -m # otherwise a background job ignores the interrupt
	GOMAXPROCS=1 "$out/$example.bin" shrink "$original" --for 1h --out "$dir/small" >"$dir/report.txt" 2>"$dir/progress.txt" &
	pid=$! used=0 note=complete
	while stat=$(cat "/proc/$pid/stat" 2>/dev/null) && read -ra field <<<"${stat##*) }"; do
		used=$(((field[11] + field[12]) / ticks))
		if ((used >= budget)); then
			kill -INT "$pid"
			note=interrupted
			break
		fi
		sleep 0.2
	done
	wait "$pid" || (($? == 1)) || { cat "$dir/progress.txt" >&2 && exit 1; }
	echo "$name: $(size "$original") -> $(size "$dir"/small/*); $used CPU s, $note"
)

(($#)) || set -- primarybackup raft-leader raft-lease nats etcd
for name; do measure "$name"; done
