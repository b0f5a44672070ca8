#!/bin/sh
# Runs `ringrift up` on a host that has neither RingRift nor Node, or upgrades it. It takes the options of `ringrift up`:
#
#   sudo sh install.sh                                   this host becomes a server
#   sudo sh install.sh --join 10.0.0.1 --token TOKEN     this host joins a cluster
#
# The archive lies beside this file, or comes from the server that handed this file out.
set -eu

# `pack:all` and `ringrift up` fill these in.
version=
build=
server=
sum_x64=
sum_arm64=
# `ringrift up` reads this before it runs a server's script. Versions without it always reload systemd.
# shellcheck disable=SC2034
reload='when-safe'

fail() {
  printf '%s\n' "$@" >&2
  exit 1
}
has_sum() { [ -n "$2" ] && [ "$(sha256sum <"$1")" = "$2  -" ]; }
fetch() {
  if command -v curl >/dev/null; then
    curl --fail --silent --show-error --globoff --noproxy '*' --connect-timeout 10 --speed-time 60 --retry 20 --retry-max-time 300 --output "$2" "$1"
  else
    wget --quiet --no-proxy --timeout 60 --retry-on-http-error 503 --output-document "$2" "$1"
  fi
}

[ -n "$build" ] || fail "This file is a pattern. In a checkout, this command makes the one to run: npx --yes pnpm@12 pack:all"
[ "$(uname -s)" = Linux ] || fail "RingRift runs on Linux."
case $(uname -m) in
  x86_64) cpu=x64 sum=$sum_x64 ;;
  aarch64 | arm64) cpu=arm64 sum=$sum_arm64 ;;
  *) fail "There is no archive for $(uname -m), only for x86_64 and aarch64." ;;
esac

here=$(dirname "$0")
archive=ringrift-$version-linux-$cpu.tar.gz
prefix=/usr/local
[ "$(id -u)" = 0 ] || prefix=${HOME:?}/.local
# The line that a server prints saves this file under such a name.
case $server:${0##*/} in ?*:tmp.??????????) rm -f "$0" ;; esac

# The line was cut. This host must not become a second cluster.
case $server:" $* " in
  :* | *" --join"*) ;;
  *) [ -e /etc/ringrift/ringrift.yaml ] || fail "--join and --token are missing. Copy the whole line that the server has printed." ;;
esac

if [ -x /usr/lib/ringrift/bin/ringrift ]; then
  [ "$(cat /usr/lib/ringrift/dist/build-id)" = "$build" ] || [ -n "$server" ] ||
    fail "This host has the Debian package of another version. Install the one beside this file: sudo apt install ./ringrift_${version}_$(dpkg --print-architecture).deb"
  exec /usr/lib/ringrift/bin/ringrift up "$@"
fi

# A server hands them out. Agents need none.
for each in "x64:$sum_x64" "arm64:$sum_arm64"; do
  file=$here/ringrift-$version-linux-${each%:*}.tar.gz
  if [ -n "$server" ] || [ ! -f "$file" ]; then continue; fi
  has_sum "$file" "${each#*:}" || fail "$file is damaged, or belongs to another install.sh. Copy both again."
  set -- "$@" --archive "$file"
done

# For root, this is a symlink into libexec.
installed=$prefix/lib/ringrift
if [ -n "$server" ] && [ "$(cat "$installed/dist/build-id" 2>/dev/null)" = "$build" ] && "$installed/bin/ringrift" --version >/dev/null 2>&1; then
  exec "$installed/bin/ringrift" up "$@"
fi

# Not in /tmp where that can be helped: many hosts forbid programs there.
for folder in "$prefix/lib" "${HOME:-}" "${TMPDIR:-/tmp}"; do [ ! -w "$folder" ] || break; done
# What a killed run has left.
find "$folder" -maxdepth 1 -name '.ringrift-??????' -user "$(id -u)" -mmin +120 -exec rm -rf {} + 2>/dev/null || true
work=$(mktemp -d "$folder/.ringrift-XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 130' HUP INT TERM

if [ -z "$server" ]; then
  file=$here/$archive
  [ -f "$file" ] || fail "$archive is missing beside install.sh."
else
  [ -n "$sum" ] || fail "The server has no archive for $cpu. Copy it there, and run there: sudo ringrift up --archive $archive" "Then use the new line that it prints."
  file=$work/$archive
  fetch "$server/downloads/$archive" "$file" || fail "Could not fetch $archive from $server."
  has_sum "$file" "$sum" || fail "What came from $server is not the archive that this file names, so nothing was installed."
fi
tar --extract --gzip --no-same-owner --directory "$work" --file "$file" || fail "Could not unpack $archive in $folder. It needs 300 MB there."
"$work/ringrift/bin/node" --version >/dev/null || fail "The Node of the archive does not run on this host. It needs glibc 2.28 or newer and libstdc++."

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
# Ctrl-C ends the list of hosts that join, and that is no failure.
trap : INT
"$work/ringrift/bin/ringrift" up "$@"
