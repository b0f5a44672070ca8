#!/usr/bin/env bash
# unpack-debian.sh DIRECTORY RELEASE PACKAGE...: puts the programs of another Debian release's packages in DIRECTORY/bin.
# Their libraries go to DIRECTORY/lib, for programs that cannot run with the system's.
# It needs no root, and leaves the system's packages and apt sources unchanged.
set -euo pipefail
[ "$#" -ge 3 ] || { echo "Usage: unpack-debian.sh DIRECTORY RELEASE PACKAGE..." >&2; exit 2; }
directory=$(realpath --canonicalize-missing "$1")
release=$2
shift 2

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p {lists,archives}/partial
# As root, apt downloads as this user.
if [ "$(id -u)" = 0 ]; then chown _apt .; fi
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] http://deb.debian.org/debian $release main" >sources.list
apt_get() {
  apt-get -qq -o Debug::NoLocking=true -o Acquire::Retries=3 -o Acquire::Languages=none -o Dir::Cache="$work" \
    -o Dir::State="$work" -o Dir::State::Lists="$work/lists" -o Dir::State::Status=/dev/null \
    -o Dir::Etc::SourceList="$work/sources.list" -o Dir::Etc::SourceParts=- "$@"
}
apt_get update
apt_get install --yes --download-only --no-install-recommends "$@" >/dev/null
for archive in archives/*.deb; do dpkg-deb --extract "$archive" root; done
for package in "$@"; do dpkg-deb --extract archives/"$package"_*.deb programs; done

mkdir -p "$directory" programs/usr/{bin,sbin}
cp -aT root/usr/lib/*-linux-gnu "$directory/lib"
cp -aT programs/usr/sbin programs/usr/bin
# This comes last, because it marks a complete installation.
cp -a programs/usr/bin "$directory"
