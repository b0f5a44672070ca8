import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Answers as the commands of Slurm do, as far as a server asks them. Each node is a file with its line. */
const script = `#!/bin/sh
cd "\${0%/*}/nodes" || exit 1
name=\${2#nodename=}
case "\${0##*/} $*" in
  *--states=down*|*--states=drain*--nodes=*) ;;
  *--nodes=*) name="$*"; name=\${name#*--nodes=}; (IFS=,; cat \${name%% *} 2>/dev/null) ;;
  "scontrol show config") echo "SlurmUser = demo($(id -u))" ;;
  *--states=drain*) grep -h '|drain' * ;;
  sinfo*) cat * ;;
  squeue*) cat ../jobs ;;
  *=resume) echo "$name|allocated|||none" >"$name" ;;
  *=drain*) printf '%s\\n' "$name|draining|demo|$(date +%FT%T)|\${4#reason=}" >"$name" ;;
esac
exit 0
`;

/**
 * A Slurm of files, so that people can drain the nodes of the demo, and none of a real Slurm.
 *
 * @param jobs The job of each node.
 * @returns the folder of its commands
 */
export function writeSlurm(folder: string, jobs: ReadonlyMap<string, string>): string {
  mkdirSync(join(folder, "nodes"), { recursive: true });
  for (const name of jobs.keys()) writeFileSync(join(folder, "nodes", name), `${name}|allocated|||none\n`);
  writeFileSync(join(folder, "jobs"), [...jobs].map(([name, job]) => `${job}|${name}\n`).join(""));
  writeFileSync(join(folder, "sinfo"), script, { mode: 0o755 });
  for (const name of ["squeue", "scontrol"]) symlinkSync("sinfo", join(folder, name));
  return folder;
}
