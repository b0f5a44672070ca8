import { type ChildProcess, spawn } from "node:child_process";

/**
 * Hears which groups of processes run, and kills them when nobody holds the other end of its input any more. A shell is the smallest
 * program that every host has.
 */
const script = `
trap '' TERM INT HUP
groups=' '
while read -r what group; do
  case "$what$groups" in
    begin*) groups="$groups$group " ;;
    end*" $group "*) groups="\${groups%% $group *} \${groups#* $group }" ;;
  esac
done
for group in $groups; do kill -s KILL -- "-$group"; done`;

let guard: ChildProcess | null = null;

/** What runs in the group of `pid` ends with this process from now on, also when this process is killed. */
export function guardGroup(pid: number): void {
  guard ??= startGuard();
  guard.stdin?.write(`begin ${pid}\n`);
}

/** The group is empty; its number may be given to another one. */
export function releaseGroup(pid: number): void {
  guard?.stdin?.write(`end ${pid}\n`);
}

function startGuard(): ChildProcess {
  const child = spawn("/bin/sh", ["-c", script], {
    // A session of its own: what ends this process with its group does not end it.
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
    env: {},
  });
  const forget = (): void => {
    if (guard === child) guard = null;
  };
  child.on("error", forget);
  child.on("exit", forget);
  child.stdin.on("error", forget);
  child.unref();
  // It must not keep this process alive.
  if ("unref" in child.stdin && typeof child.stdin.unref === "function") child.stdin.unref();
  return child;
}
