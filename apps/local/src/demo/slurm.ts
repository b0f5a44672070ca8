import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** Answers as the commands of Slurm do, as far as a server asks them. Each node is a file with its line. */
const script = `#!/bin/sh
cd "\${0%/*}/nodes" || exit 1
name=\${2#nodename=}
case "\${0##*/} $*" in
  *"--details --oneliner show nodes") ls | sed 's/.*/NodeName=& Gres=gpu:8 State=MIXED/' ;;
  *"--details --oneliner show job") sed "s/@/$SLURM_TIME_FORMAT/" ../details ;;
  squeue*%V*) sed "s/@/$SLURM_TIME_FORMAT/" ../queue ;;
  *--states=down*|*--states=drain*--nodes=*) ;;
  *--nodes=*) name="$*"; name=\${name#*--nodes=}; (IFS=,; cat \${name%% *} 2>/dev/null) ;;
  "scontrol show config") printf '%s\\n' "SlurmUser = demo($(id -u))" "RebootProgram = simulated" ;;
  "scontrol reboot "*) [ -f "$name" ] || exit 1; : >"../reboot-$name" ;;
  *--states=drain*) grep -h '|drain' * ;;
  sinfo*) cat * ;;
  squeue*) cat ../jobs ;;
  *=resume) echo "$name|allocated|||none" >"$name" ;;
  *=drain*) printf '%s\\n' "$name|draining|demo|$(date +%FT%T)|\${4#reason=}" >"$name" ;;
esac
exit 0
`;

export interface HeldGpus {
  readonly id: number;
  readonly name: string;
  readonly gpus: number;
}

export interface SimulatedSlurm {
  /** The directory of its commands. */
  readonly path: string;
  setJobs(node: string, jobs: readonly HeldGpus[]): void;
  drain(node: string, reason: string): void;
  resume(node: string): void;
  /** True once after each `scontrol reboot`. */
  takeRebootRequest(node: string): boolean;
}

/**
 * A Slurm of files, so that people can drain the nodes of the demo, and none of a real Slurm.
 *
 * @param jobs The jobs of each node.
 */
export function writeSlurm(folder: string, jobs: ReadonlyMap<string, readonly HeldGpus[]>): SimulatedSlurm {
  const running = new Map(jobs);
  const replace = (file: string, text: string): void => {
    writeFileSync(join(folder, "next"), text);
    renameSync(join(folder, "next"), join(folder, file));
  };
  const writeJobs = (): void => {
    const parts = [...running].flatMap(([node, held]) => held.map((job) => ({ ...job, node })));
    const files = { jobs: "", queue: "", details: "" };
    for (const [id, own] of Map.groupBy(parts, (part) => part.id)) {
      const nodes = own.map(({ node }) => node).join();
      const gres = own.map(({ node, gpus }) => ` Nodes=${node} CPU_IDs=0 Mem=0 GRES=gpu:${gpus}`).join("");
      files.jobs += `${id}|${nodes}\n`;
      files.queue += `@|${id}|${id}|ada|${nodes}|OK|${own[0]?.name}\n`;
      files.details += `JobId=${id} JobName=simulated SubmitTime=@${gres} MinCPUsNode=1\n`;
    }
    for (const [file, text] of Object.entries(files)) replace(file, text);
  };
  const resume = (node: string): void => replace(`nodes/${node}`, `${node}|allocated|||none\n`);
  mkdirSync(join(folder, "nodes"), { recursive: true });
  for (const name of jobs.keys()) resume(name);
  writeJobs();
  writeFileSync(join(folder, "sinfo"), script, { mode: 0o755 });
  for (const name of ["squeue", "scontrol"]) symlinkSync("sinfo", join(folder, name));
  return {
    path: folder,
    resume,
    drain: (node, reason) =>
      replace(`nodes/${node}`, `${node}|draining|demo|${new Date().toISOString().slice(0, 19)}|${reason}\n`),
    setJobs: (node, held) => {
      running.set(node, held);
      writeJobs();
    },
    takeRebootRequest: (node) => {
      const request = join(folder, `reboot-${node}`);
      if (!existsSync(request)) return false;
      rmSync(request);
      return true;
    },
  };
}
