import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export interface ScontrolWrapper {
  /** The servers' scontrol commands. */
  commands(): readonly string[];
  /**
   * Kills the next server that gets to this moment, such as `after-update`. It starts again.
   * `before-` or `after-` is followed by an argument of scontrol, or by `postpone`, `attach`, `resume` or `unreserve`.
   */
  killAt(moment: string): { hasHappened(): boolean };
}

/** Creates a directory with an `scontrol` that any user can run. It calls the real one on `path`. */
export function wrapScontrol(directory: string, path: string): ScontrolWrapper {
  const at = (name: string): string => join(directory, name);
  mkdirSync(directory);
  writeFileSync(at("commands"), "");
  chmodSync(directory, 0o777);
  chmodSync(at("commands"), 0o666);
  // One command can perform several steps, and then one kill counts for all of them.
  const script = `#!/bin/sh
steps=
case "$*" in
  "update JobId="*" ReservationName="?*) steps=attach ;;
  "update ReservationName="*" EndTime="* | "delete ReservationName="*)
    # A new leader also deletes reservations that are gone, or that were never used.
    name=\${2#*=}
    ls ${at("kill-*-unreserve")} >/dev/null 2>&1 &&
      grep -q "^update JobId=.* ReservationName=$name" ${at("commands")} &&
      PATH='${path}' scontrol show reservation "$name" 2>&1 | grep -q State=ACTIVE && steps=unreserve ;;
esac
case "$*" in "update JobId="*" StartTime="*)
  start=$(date --utc --date="$(echo "$*" | sed 's/.* StartTime=//; s/ .*//')" +%s)
  if [ "$start" -gt $(($(date +%s) + 60)) ]; then steps="$steps postpone"; else steps="$steps resume"; fi
esac
crash() {
  moment=$1 due=
  shift
  for word in "$@" $steps; do
    file="${directory}/kill-$moment-$word"
    [ -e "$file" ] && rm -f "$file" && due=yes
  done
  if [ -n "$due" ]; then kill -9 $PPID; exit; fi
}
crash before "$@"
echo "$*" >> ${at("commands")}
PATH='${path}' scontrol "$@" || exit
crash after "$@"
`;
  writeFileSync(at("scontrol"), script, { mode: 0o755 });
  return {
    commands: () => readFileSync(at("commands"), "utf8").split("\n"),
    killAt: (moment) => {
      writeFileSync(at(`kill-${moment}`), "");
      return { hasHappened: () => !existsSync(at(`kill-${moment}`)) };
    },
  };
}
