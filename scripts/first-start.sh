#!/usr/bin/env bash
# Starts the committed state as a newcomer does: an unpacked archive in a folder with a blank, an empty home, README's first command, Ctrl-C.
# `first-start.sh NODE NPM` does it with these versions, such as 18 and 9; without them with those of this machine.
set -euo pipefail

root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/ringrift first start XXXXXX")
sources="$work/ringrift health"

# The programs run in process groups of their own, but all of them work in that folder.
ours() {
  local link
  for link in /proc/[0-9]*/cwd; do
    case "$(readlink "$link" 2>/dev/null || true)" in
    "$sources"*) basename "$(dirname "$link")" ;;
    esac
  done
}

cleanup() {
  cd /
  local pid
  for pid in $(ours); do kill -KILL "$pid" 2>/dev/null || true; done
  rm -rf "$work"
}
trap cleanup EXIT

fail() {
  echo "first-start: $*" >&2
  if [ -s "$work/log" ]; then tail -n 40 "$work/log" >&2; fi
  exit 1
}

if [ $# -eq 2 ]; then
  platform=$(node -p 'process.platform + "-" + process.arch')
  npm install --prefix "$work/tools" --no-audit --no-fund --ignore-scripts --loglevel=error "node-$platform@$1" "npm@$2"
  # npm 9 looks for what is installed globally, as beside any other Node.
  mkdir -p "$work/tools/node_modules/node-$platform/lib"
  PATH="$work/tools/node_modules/node-$platform/bin:$work/tools/node_modules/.bin:$PATH"
fi
# What an outer npm or pnpm exports would point back into this checkout.
for name in $(compgen -e); do
  case "$name" in npm_* | pnpm_* | PNPM_* | XDG_* | RINGRIFT_* | INIT_CWD | NODE_PATH | NODE_OPTIONS) unset "$name" ;; esac
done
PATH=$(printf '%s' "$PATH" | tr ':' '\n' | grep -v "^$root/.*node_modules" | paste -sd:)
export PATH
export HOME="$work/home"
mkdir "$HOME"
# Nobody answers questions.
echo yes=false >"$HOME/.npmrc"

free_port() {
  node -e 'const s = require("net").createServer().listen(0, "127.0.0.1", () => { console.log(s.address().port); s.close(); })'
}
server_port=$(free_port)
agent_port=$(free_port)
export RINGRIFT_HEALTH_SERVER_PORT="$server_port" RINGRIFT_AGENT_PORT="$agent_port"
export RINGRIFT_SERVERS="ws://127.0.0.1:$server_port/mesh"

mkdir "$sources"
git -C "$root" archive HEAD | tar -x -C "$sources"
command=$(sed -n 's/^\(npx .* start\)\b.*/\1/p' "$sources/README.md" | head -n 1)
[ -n "$command" ] || fail "start command not found in the README"

# Job control gives the command a process group of its own, and a SIGINT that is not ignored.
set -m
(cd "$sources" && eval "exec $command") >"$work/log" 2>&1 </dev/null &
group=$!
set +m

limit=$((SECONDS + 900))
until grep -q 'Ctrl-C to stop' "$work/log"; do
  kill -0 "$group" 2>/dev/null || fail "start exited before it was ready"
  [ "$SECONDS" -lt "$limit" ] || fail "timed out waiting for startup"
  sleep 0.2
done
took=$SECONDS
# Into a file: a reader that has found its line closes a pipe, and curl then fails.
ask() {
  curl --silent --show-error --fail --noproxy '*' --max-time 30 --output "$work/answer" "$1" || fail "request to $1 failed"
}
ask "http://127.0.0.1:$server_port/"
grep -q '<title>' "$work/answer" || fail "the server did not return the dashboard"
for port in "$server_port" "$agent_port"; do
  for path in health ready metrics status; do ask "http://127.0.0.1:$port/$path"; done
done
# What the end of the first status tells people to type next, typed in another folder. Its next steps change things or go on for long.
# On a host with a fault, the line has two commands.
hints=$(sed -n 's/^more: //p' "$work/log" | sed 's/    /\n/g')
[ -n "$hints" ] || fail "the first status suggests no command"
while read -r hint; do
  (cd / && sh -c "$hint") </dev/null >"$work/hint" 2>&1 || fail "\`$hint\` failed: $(cat "$work/hint")"
done <<<"$hints"

kill -INT -- "-$group"
code=0
wait "$group" || code=$?
# npx itself reports an interrupt as 130; pnpm says when what it ran has failed.
case "$code" in 0 | 130) ;; *) fail "start exited with $code after Ctrl-C" ;; esac
if grep -q 'ELIFECYCLE' "$work/log"; then fail "start did not exit with 0 after Ctrl-C"; fi
left=$(ours)
[ -z "$left" ] || fail "leftover processes: $(xargs ps -o pid=,args= -p <<<"$left")"
echo "first-start: with Node $(node --version) and npm $(npm --version), \`$command\` served the dashboard after $took s"
