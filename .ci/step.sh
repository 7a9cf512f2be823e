# The steps of run and nightly. With arguments these take only the steps of those names.
only=" $* " wanted=$# taken=0

# step NAME COMMAND... says how long the command took. To go test it is no failure if -run
# matches nothing, as after a test was renamed; here it is.
step() {
	local name=$1 TIMEFORMAT="=== $1: %0R s, and of CPU %0U + %0S s"
	shift
	[[ $wanted == 0 || $only == *" $name "* ]] || return 0
	taken=$((taken + 1))
	printf '\n=== %s: %s\n' "$name" "$*"
	time "$@" 2>&1 | never 'no tests to run'
}

# never PATTERN passes its input on, and fails in the end if a line has matched.
never() {
	local line found=
	while IFS= read -r line || [[ $line ]]; do
		printf '%s\n' "$line"
		[[ ! $line =~ $1 ]] || found=$line
	done
	[[ ! $found ]] || { echo "this step has not tested what it is for: $found" >&2; return 1; }
}

# end fails if a step was asked for that is not there.
end() {
	[ "$taken" -ge "$wanted" ] || { echo "not all of these are steps:$only" >&2; return 2; }
}
