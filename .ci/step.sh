# Shared by the tiers run, nightly and release, and by readme:
#
#	.ci/TIER [--list] [--resume] [--skip=STEP]... [STEP...]
#
# A tier continues after a failed step, ends with a table of its steps, and exits 1 if one failed.
# --resume skips the steps that have passed on the same sources. Logs and results are kept in
# results/ci/TIER, or below $ASSAY_CI_DIR.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
export ASSAY_TEST_STRICT=1 # a test that lacks a facility fails instead of skipping
export CGO_ENABLED=0

list= resume= only=() skipped=() known=() rows=() failed=0
for argument; do
	case $argument in
	--list) list=1 ;;
	--resume) resume=1 ;;
	--skip=*) skipped+=("${argument#*=}") ;;
	-*) echo "unknown option $argument; usage: $0 [--list] [--resume] [--skip=STEP]... [STEP...]" >&2; exit 2 ;;
	*) only+=("$argument") ;;
	esac
done
if [[ -e .git ]]; then
	commit=$(git rev-parse --short HEAD)
	sources=$commit-$({ git diff HEAD; git ls-files -z --others --exclude-standard | xargs -0r git hash-object; } | git hash-object --stdin)
else
	[[ ! $resume ]] || { echo '--resume needs a git checkout' >&2; exit 2; }
	commit='a source archive' sources=unknown
fi
state=${ASSAY_CI_DIR:-results/ci}/$(basename "$0")
mkdir -p "$state"
out=$(realpath "$state")/runs # for the run directories of steps

# step NAME COMMAND... runs one step. It fails if -run matches no test, which go test accepts.
step() {
	local name=$1 began=$SECONDS status result=passed passed_on= took=
	shift
	known+=("$name")
	[[ ${#only[@]} == 0 || " ${only[*]} " == *" $name "* ]] || return 0
	[[ " ${skipped[*]} " != *" $name "* ]] || return 0
	if [[ $list ]]; then
		printf '%-20s %s\n' "$name" "$*"
		return
	fi
	[[ ! $resume || ! -f $state/$name.passed ]] || read -r passed_on took <"$state/$name.passed"
	if [[ $passed_on == "$sources" ]]; then
		result='passed earlier'
	else
		rm -f "$state/$name.passed"
		printf '\n=== %s: %s\n' "$name" "$*"
		set +e # in a condition, bash would ignore set -e inside the step
		(set -e; "$@") </dev/null 2>&1 | never 'no tests to run' 2>&1 | tee "$state/$name.log"
		status=$?
		set -e
		took=$((SECONDS - began))
		if [[ $status == 0 ]]; then
			echo "$sources $took" >"$state/$name.passed"
		else
			result="FAILED, see $state/$name.log" failed=$((failed + 1))
		fi
	fi
	rows+=("$(printf '%-20s %6d s  %s' "$name" "$took" "$result")")
}

# never PATTERN copies its input, and fails at the end if a line has matched.
never() {
	local line found=
	while IFS= read -r line || [[ $line ]]; do
		printf '%s\n' "$line"
		[[ ! $line =~ $1 ]] || found=$line
	done
	[[ ! $found ]] || { echo "this step did not test what it is for: $found" >&2; return 1; }
}

# packages FILE=PACKAGE... installs the Debian packages of the commands or files that are missing.
packages() {
	local pair missing=()
	for pair; do
		compgen -G "${pair%%=*}" >/dev/null || command -v "${pair%%=*}" >/dev/null || missing+=("${pair#*=}")
	done
	[[ ${#missing[@]} == 0 ]] || { apt-get update -q; apt-get install -y -q --no-install-recommends "${missing[@]}"; }
}

# modules COMMAND... runs a command in every module of the repository.
modules() {
	local file status=0
	for file in $(git ls-files '*go.mod' ':!*/testdata/*'); do
		echo "--- $file"
		(cd "$(dirname "$file")" && "$@") || status=1
	done
	return $status
}

# fuzz EXECUTIONS runs every fuzz target. The bound is a count, because the fuzzer may report the end
# of a time limit as a failure.
fuzz() {
	local file target status=0
	while IFS=: read -r file target; do
		echo "--- ${file%/*} ${target#func }"
		go test "./${file%/*}" -run '^$' -fuzz "^${target#func }\$" -fuzztime "$1x" -fuzzminimizetime 100x </dev/null | tee >(cat >&2) | grep 'execs: ' >/dev/null || status=1
	done < <(git grep -oE '^func Fuzz\w+' -- '*_test.go')
	return $status
}

# end prints the table and exits.
end() {
	local name
	for name in "${only[@]}" "${skipped[@]}"; do
		[[ " ${known[*]} " == *" $name "* ]] || { echo "there is no step $name; the steps are: ${known[*]}" >&2; exit 2; }
	done
	[[ ! $list ]] || exit 0
	[[ ${#rows[@]} != 0 ]] || { echo 'every step was skipped, so nothing was tested' >&2; exit 2; }
	printf '\n%s on %s, %d s\n' "$0" "$commit" "$SECONDS"
	printf '%s\n' "${rows[@]}"
	echo "steps: $((${#rows[@]} - failed)) passed, $failed failed"
	exit $((failed > 0))
}
