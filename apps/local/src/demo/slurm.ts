import { existsSync, mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { jobCommands, updateJobRecord, writeJobRecord } from "./slurm-jobs.ts";

/** Responds to the Slurm commands that a server runs. A drained node has a file with the time and reason. */
const script = `#!/bin/sh
cd "\${0%/*}" || exit 1
name=\${2#nodename=}
marker=\${SLURM_TIME_FORMAT%??}
case "\${0##*/} $*" in
  "scontrol update $2 state=resume") rm -f "drains/$name" ;;
  *=drain*) printf '%s\\n' "$(date +%s) \${4#reason=}" >"next-$$"; mv "next-$$" "drains/$name" ;;
  *"show nodes") while read -r name fields; do
    if read -r at reason <"drains/$name"; then fields="$fields+DRAIN Reason=$reason [demo@$marker$at]"; fi
    printf '%s\\n' "NodeName=$name $fields"
  done <nodes 2>/dev/null ;;
  *"show job"*) sed "s/@/$marker/" details ;;
  *"show config") printf '%s\\n' "SlurmUser = demo($(id -u))" "RebootProgram = simulated" ;;
  "scontrol reboot "*) [ -f "drains/$name" ] || exit 1; : >"reboot-$name" ;;
  *--only-job-state*) cat states ;;
${jobCommands}
  squeue*%V*) sed "s/^@/$marker/" queue ;;
esac
exit 0
`;

export interface HeldGpus {
  readonly id: number;
  readonly name: string;
  readonly gpus: number;
}

interface BatchJob {
  start(): void;
  /** Its processes have exited. */
  stop(state: "PENDING" | "COMPLETED"): void;
}

export interface SimulatedSlurm {
  /** The directory of its commands. */
  readonly path: string;
  setJobs(node: string, jobs: readonly HeldGpus[]): void;
  /** Adds a pending batch job, which the servers can requeue. */
  submit(node: string, job: HeldGpus, comment: string): BatchJob;
  drain(node: string, reason: string): void;
  isDrained(node: string): boolean;
  resume(node: string): void;
  /** True once after each `scontrol reboot`. */
  takeRebootRequest(node: string): boolean;
}

/**
 * A simulated Slurm, so that draining a demo node never affects a real cluster.
 *
 * @param jobs The jobs of each node.
 */
export function writeSlurm(
  directory: string,
  jobs: ReadonlyMap<string, readonly HeldGpus[]>,
): SimulatedSlurm {
  const running = new Map(jobs);
  const replace = (file: string, text: string): void => {
    writeFileSync(join(directory, "next"), text);
    renameSync(join(directory, "next"), join(directory, file));
  };
  const writeJobs = (): void => {
    const parts = [...running].flatMap(([node, held]) => held.map((job) => ({ ...job, node })));
    const files = { queue: "", details: "", states: "", nodes: "" };
    for (const [id, own] of Map.groupBy(parts, (part) => part.id)) {
      const nodes = own.map(({ node }) => node).join();
      const gres = own.map(({ node, gpus }) => ` Nodes=${node} CPU_IDs=0 Mem=0 GRES=gpu:${gpus}`).join("");
      files.states += `${id} RUNNING\n`;
      files.queue += `@|${id}|${id}|ada|${nodes}|RUNNING|OK|${own[0]?.name}\n`;
      files.details += `JobId=${id} JobName=simulated SubmitTime=@${gres} MinCPUsNode=1\n`;
    }
    for (const [node, held] of running) {
      const used = held.reduce((sum, { gpus }) => sum + gpus, 0);
      files.nodes += `${node} CPUAlloc=${held.length} Gres=gpu:8 GresUsed=gpu:${used} State=${held.length === 0 ? "IDLE" : "MIXED"}\n`;
    }
    for (const [file, text] of Object.entries(files)) replace(file, text);
  };
  mkdirSync(join(directory, "drains"), { recursive: true });
  writeJobs();
  for (const job of new Map([...jobs.values()].flat().map((each) => [each.id, each])).values()) {
    const nodes = [...jobs.keys()].filter((node) => jobs.get(node)?.some(({ id }) => id === job.id));
    writeJobRecord(directory, job, { State: "RUNNING", NodeList: nodes.join() });
  }
  writeFileSync(join(directory, "sinfo"), script, { mode: 0o755 });
  for (const name of ["squeue", "scontrol"]) symlinkSync("sinfo", join(directory, name));
  return {
    path: directory,
    isDrained: (node) => existsSync(join(directory, "drains", node)),
    resume: (node) => rmSync(join(directory, "drains", node), { force: true }),
    drain: (node, reason) => replace(`drains/${node}`, `${Math.floor(Date.now() / 1000)} ${reason}\n`),
    setJobs: (node, held) => {
      running.set(node, held);
      writeJobs();
    },
    submit: (node, job, comment) => {
      const allocate = (own: readonly HeldGpus[]): void => {
        running.set(node, [...(running.get(node) ?? []).filter(({ id }) => id !== job.id), ...own]);
        writeJobs();
      };
      writeJobRecord(directory, job, { State: "PENDING", NodeList: node, Comment: comment, Tracked: 1 });
      return {
        start: () => {
          updateJobRecord(directory, job.id, { State: "RUNNING", StartTime: Math.floor(Date.now() / 1000) });
          allocate([job]);
        },
        stop: (state) => {
          updateJobRecord(directory, job.id, { State: state, EndTime: Math.floor(Date.now() / 1000) });
          allocate([]);
        },
      };
    },
    takeRebootRequest: (node) => {
      const request = join(directory, `reboot-${node}`);
      if (!existsSync(request)) return false;
      rmSync(request);
      return true;
    },
  };
}
