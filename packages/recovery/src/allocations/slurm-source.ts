import { randomBytes } from "node:crypto";
import { errorText } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";
import { slurmRecords } from "@ringrift/scheduler/internal";
import { notSetUp } from "../slurm/access.ts";
import { type AllocationSource, queryTimeoutMs, type SchedulerNode } from "./allocation-source.ts";
import { queueFormat, SlurmJobs } from "./slurm-jobs.ts";
import { allocationsOf, parseNode, type SlurmNode } from "./slurm-node.ts";

/** Includes hidden partitions, and excludes the other clusters of a federation. */
const scope = ["--all", "--local"];
const show = [...scope, "--details", "--oneliner", "show"];
/** A suspended job releases its CPUs but keeps its GRES. */
const holdingStates = "RUNNING,SUSPENDED,CONFIGURING,STOPPED,SIGNALING,RESIZING";

export function createSlurmSource(env: NodeJS.ProcessEnv): AllocationSource {
  let hasResponded = false;
  return async () => {
    try {
      const nodes = await query(env);
      hasResponded = true;
      return { isConnected: true, nodes };
    } catch (error) {
      // Configless Slurm reports the same error during an outage.
      if (!hasResponded && notSetUp.test(errorText(error))) return { isConnected: false, problem: null };
      throw error;
    }
  };
}

async function query(env: NodeJS.ProcessEnv): Promise<ReadonlyMap<string, SchedulerNode>> {
  // Slurm prints this marker in each timestamp, which user text cannot predict. A timestamp is limited to 31 characters.
  const marker = randomBytes(8).toString("hex");
  const options = {
    env,
    timeFormat: `${marker}%s`,
    timeoutMs: queryTimeoutMs,
  };
  const nodes: SlurmNode[] = [];
  for await (const line of slurmRecords(options, ["scontrol", ...show, "nodes"], "\n")) {
    if (nodes.length === 0 && line.startsWith("No nodes in the system")) return new Map();
    const node = parseNode(line);
    if (node !== null) nodes.push(node);
  }
  if (nodes.length === 0)
    throw new SchedulerError("Failed to list Slurm nodes: scontrol returned unrecognized output.", {
      code: "SCHEDULER_FAILED",
    });

  const jobs = new SlurmJobs();
  const queue = [...scope, "--noheader", `--states=${holdingStates}`, `--format=${queueFormat}`];
  for await (const record of slurmRecords(options, ["squeue", ...queue], marker)) jobs.addQueued(record);
  if (!jobs.isEmpty)
    for await (const segment of slurmRecords(options, ["scontrol", ...show, "job"], ` SubmitTime=${marker}`))
      jobs.addDetails(segment);
  const holdings = jobs.byNode();
  return new Map(nodes.map((node) => [node.name, allocationsOf(node, holdings.get(node.name) ?? [])]));
}
