#!/usr/bin/env bash
# install-programs.sh PACKAGE...: installs Debian packages for tests and benchmarks, as root, without starting or enabling their services.
set -euo pipefail
[ "$#" -gt 0 ] || { echo "Usage: install-programs.sh PACKAGE... (bash .ci/run installs what the tests need)" >&2; exit 2; }

new=()
for package in "$@"; do
  [ "$(dpkg-query --show --showformat='${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || new+=("$package")
done
if [ "${#new[@]}" -eq 0 ]; then exit 0; fi

# Debian's packages start services after their installation; the policy file forbids that while we install.
policy=/usr/sbin/policy-rc.d
if [ ! -e "$policy" ]; then
  trap 'rm -f "$policy"' EXIT
  printf '#!/bin/sh\nexit 101\n' >"$policy"
  chmod +x "$policy"
fi
apt_get() { DEBIAN_FRONTEND=noninteractive apt-get -qq -o Acquire::Retries=3 "$@"; }
log=$(mktemp)
if ! { apt_get update && apt_get install -y --no-install-recommends "${new[@]}"; } >"$log" 2>&1; then
  tail -n 40 "$log" >&2
  echo "install-programs: could not install ${new[*]}" >&2
  exit 1
fi
rm -f "$log"

# They would start with the next boot. A service may be named differently from its package.
dpkg-query --listfiles "${new[@]}" | while read -r file; do
  case "$file" in
    /etc/init.d/?*) update-rc.d "${file##*/}" disable ;;
    */systemd/system/*.service) rm -f /etc/systemd/system/*.wants/"${file##*/}" ;;
  esac
done
