#!/bin/sh
# Installs or upgrades RingRift without requiring Node.js. Accepts the same options as `ringrift up`:
#
#   sudo sh install.sh                                   install a server
#   sudo sh install.sh --secure                          install a server with TLS and authenticated reads
#   sudo sh install.sh --join 10.0.0.1 --token TOKEN     join a cluster
#
# The archive is read from this directory, or downloaded from the server that provided this script.
set -eu

# `pack:all` and `ringrift up` fill these in.
version=
build=
server=
ca=
sum_x64=
sum_arm64=
# Without this line, `ringrift up` of 0.4.0 does not run the script while a container uses GPUs.
# shellcheck disable=SC2034
reload='when-safe'

fail() {
  printf '%s\n' "$@" >&2
  exit 1
}
has_sum() { [ -n "$2" ] && [ "$(sha256sum <"$1")" = "$2  -" ]; }
fetch() {
  [ -z "$ca" ] || printf %s "$ca" >"$work/ca.pem"
  if command -v curl >/dev/null; then
    curl ${ca:+--cacert "$work/ca.pem"} --fail --silent --show-error --globoff --noproxy '*' --connect-timeout 10 --speed-time 60 --retry 20 --retry-max-time 300 --output "$2" "$1"
  else
    wget ${ca:+--ca-certificate "$work/ca.pem"} --quiet --no-proxy --timeout 60 --retry-on-http-error 503 --output-document "$2" "$1"
  fi
}

[ -n "$build" ] || fail "This file is a template. To build the installer from a source checkout, run: npx --yes pnpm@12 pack:all"
[ "$(uname -s)" = Linux ] || fail "RingRift requires Linux."
case $(uname -m) in
  x86_64) cpu=x64 sum=$sum_x64 ;;
  aarch64 | arm64) cpu=arm64 sum=$sum_arm64 ;;
  *) fail "Unsupported architecture $(uname -m): expected x86_64 or aarch64." ;;
esac

here=$(dirname "$0")
archive=ringrift-$version-linux-$cpu.tar.gz
prefix=/usr/local installed=/usr/local/libexec/ringrift
[ "$(id -u)" = 0 ] || prefix=${HOME:?}/.local installed=$HOME/.local/lib/ringrift
# The join command saves this script as a temporary file.
case $server:${0##*/} in ?*:tmp.??????????) rm -f "$0" ;; esac

# A truncated join command must not create a second cluster.
case $server:" $* " in
  :* | *" --join"*) ;;
  *) [ -e /etc/ringrift/ringrift.yaml ] || fail "--join and --token are missing. Copy the full join command printed by the server." ;;
esac

if [ -x /usr/lib/ringrift/bin/ringrift ]; then
  [ "$(cat /usr/lib/ringrift/dist/build-id)" = "$build" ] || [ -n "$server" ] ||
    fail "A different version of the Debian package is installed. Upgrade it with: sudo apt install ./ringrift_${version}_$(dpkg --print-architecture).deb"
  exec /usr/lib/ringrift/bin/ringrift up "$@"
fi

# Servers provide the archives to joining hosts. Agents do not need them.
for each in "x64:$sum_x64" "arm64:$sum_arm64"; do
  file=$here/ringrift-$version-linux-${each%:*}.tar.gz
  if [ -n "$server" ] || [ ! -f "$file" ]; then continue; fi
  has_sum "$file" "${each#*:}" || fail "$file is corrupt or does not match this install.sh. Copy both files again."
  set -- "$@" --archive "$file"
done

if [ -n "$server" ] && [ "$(cat "$installed/dist/build-id" 2>/dev/null)" = "$build" ] && "$installed/bin/ringrift" --version >/dev/null 2>&1; then
  exec "$installed/bin/ringrift" up "$@"
fi

# Avoid /tmp if possible: it is often mounted noexec.
for folder in "$prefix/lib" "${HOME:-}" "${TMPDIR:-/tmp}"; do [ ! -w "$folder" ] || break; done
# Clean up after interrupted runs.
find "$folder" -maxdepth 1 -name '.ringrift-??????' -user "$(id -u)" -mmin +120 -exec rm -rf {} + 2>/dev/null || true
work=$(mktemp -d "$folder/.ringrift-XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 130' HUP INT TERM

if [ -z "$server" ]; then
  file=$here/$archive
  [ -f "$file" ] || fail "$archive was not found next to install.sh."
else
  [ -n "$sum" ] || fail "The server has no archive for $cpu. Copy it to the server and run: sudo ringrift up --archive $archive" "Then use the new join command."
  file=$work/$archive
  fetch "$server/downloads/$archive" "$file" || fail "Failed to download $archive from $server."
  has_sum "$file" "$sum" || fail "Checksum mismatch for the archive from $server. Nothing was installed."
fi
tar --extract --gzip --no-same-owner --directory "$work" --file "$file" || fail "Failed to extract $archive in $folder. 300 MB of free space is required."
"$work/ringrift/bin/node" --version >/dev/null || fail "The bundled Node.js failed to run. It requires glibc 2.28 or later and libstdc++."

case " $* " in
  *" --dry-run "* | *" --help "* | *" -h "*) ;;
  *" --foreground "*)
    "$work/ringrift/bin/ringrift" up --no-run "$@"
    rm -rf "$work"
    manner=
    for word in "$@"; do case $word in --json | --quiet) manner=$word ;; esac done
    exec "$installed/bin/ringrift" up --foreground ${manner:+"$manner"}
    ;;
esac
# Pressing Ctrl-C while waiting for hosts to join is not a failure.
trap : INT
"$work/ringrift/bin/ringrift" up "$@"
