#!/usr/bin/env bash
# Installs a release of assay on a GitHub Actions runner. action.yml describes the ASSAY_ variables;
# the runner sets the others.
set -euo pipefail

fail() {
	echo "assay: $1" >&2
	exit 1
}

version=${ASSAY_VERSION#v}
[[ $version =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$ ]] ||
	fail "the version is not that of a release: set the input 'version' to a tag such as v1.2.3"

format=tar.gz program=assay
case $RUNNER_OS in
Linux) os=linux ;;
macOS) os=darwin ;;
Windows) os=windows format=zip program=assay.exe ;;
*) fail "there is no release for $RUNNER_OS" ;;
esac
case $RUNNER_ARCH in
X64) arch=amd64 ;;
ARM64) arch=arm64 ;;
*) fail "there is no release for $RUNNER_ARCH" ;;
esac
archive=assay_${version}_${os}_${arch}.$format

dir=$(mktemp -d "$RUNNER_TEMP/assay.XXXXXX")
cd "$dir"
download() {
	curl --fail --silent --show-error --location --retry 3 --proto-redir =https --output "$1" --url "$ASSAY_RELEASES_URL/v$version/$1" ||
		fail "cannot download $1 of v$version"
}

want=$(tr A-F a-f <<<"${ASSAY_SHA256:-}")
if [[ -z $want ]]; then
	download checksums.txt
	want=$(awk -v name="$archive" '$2 == name { print $1 }' checksums.txt)
fi
[[ $want =~ ^[0-9a-f]{64}$ ]] || fail "there is no valid SHA-256 checksum for $archive"

download "$archive"
if command -v sha256sum >/dev/null; then
	got=$(sha256sum <"$archive")
else
	got=$(shasum -a 256 <"$archive")
fi
[[ ${got%% *} == "$want" ]] || fail "checksum mismatch: $archive has ${got%% *}, want $want"

mkdir bin
if [[ $format == zip ]]; then
	unzip -q "$archive" "$program" -d bin
else
	tar -xzf "$archive" -C bin "$program"
fi
echo "$dir/bin" >>"$GITHUB_PATH"
echo "path=$dir/bin/$program" >>"$GITHUB_OUTPUT"
