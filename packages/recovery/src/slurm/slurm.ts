import { setTimeout as sleep } from "node:timers/promises";
import type { Drain } from "@ringrift/protocol";
import { expandNodeList, SchedulerError } from "@ringrift/protocol/internal";
import { runSlurm } from "@ringrift/scheduler/internal";
import { markedReason, readReason } from "../drain-mark.ts";
import type { Presence, ScheduledNode, WorkScheduler } from "../work-scheduler.ts";
import { slurmAccess } from "./access.ts";
import { parsePresence } from "./presence.ts";
import { rebootWarnings } from "./reboot-settings.ts";

const mostJobIds = 8;
/** Drained nodes whose jobs are asked for: their names are one argument. */
const mostAsked = 2000;
/** Also hidden partitions, and of a federation only this cluster. */
const wholeCluster = ["--all", "--local"];
/** The reason comes last, since it may hold any character. */
const nodeFormat = "--format=%N|%T|%u|%H|%E";
/** A node that is resumed must register again, which takes Slurm a second or two. */
const registerLooks = 10;
const registerMs = 500;

/** A line of sinfo. Its one word for the state can hide a drain: "reboot^", "inval", "maint". */
interface Line {
  readonly name: string;
  readonly state: string;
  readonly user: string;
  readonly since: number | null;
  readonly reason: string;
}

const isDown = ({ state }: Line): boolean => /^(?:down|fail|unknown|future|inval|reboot)|\*/.test(state);
const isInService = ({ state }: Line): boolean => /^(?:idle|alloc|mixed|completing|unknown)/.test(state);
/** The suffixes mean not responding, in a maintenance reservation, and rebooting. */
const acceptsJobs = ({ state }: Line): boolean =>
  /^(?:idle|alloc|mixed|completing|planned|reserved)[^*$^]*$/.test(state);
const stateWords: Readonly<Record<string, string>> = { fail: "failed", inval: "invalid" };
const rebootsSoon = ({ state }: Line): boolean => /^reboot|[@^]/.test(state);

/** Slurm by its own commands, as the user of this program. */
export function createSlurm(env: Readonly<Record<string, string | undefined>> = process.env): WorkScheduler {
  const run = runSlurm.bind(null, { env });

  async function lines(...choice: string[]): Promise<Line[]> {
    const output = await run("sinfo", "--Node", "--noheader", ...wholeCluster, ...choice, nodeFormat);
    // A node has a line for each partition.
    return [
      ...new Map(
        linesOf(output)
          .map(readLine)
          .map((line) => [line.name, line]),
      ).values(),
    ];
  }

  const lineOf = async (name: string, ...choice: string[]): Promise<Line | undefined> =>
    (await lines(...choice, `--nodes=${name}`)).find((line) => line.name === name);

  async function withJobs(drains: readonly Drain[]): Promise<readonly Drain[]> {
    const busy = drains.flatMap(({ node, jobs }) => (jobs === null ? [node] : [])).slice(0, mostAsked);
    if (busy.length === 0) return drains;
    const found = new Map<string, string[]>(busy.map((node) => [node, []]));
    const choice = [...wholeCluster, `--nodelist=${busy.join()}`, "--format=%i|%N"];
    for (const line of linesOf(await run("squeue", "--noheader", ...choice))) {
      const [job = "", list = ""] = line.split("|");
      if (list.trim() === "") continue;
      for (const node of expandNodeList(list)) found.get(node)?.push(job);
    }
    return drains.map((drain) => {
      const own = found.get(drain.node);
      return own === undefined ? drain : { ...drain, jobs: own.length, jobIds: own.slice(0, mostJobIds) };
    });
  }

  const allNodes = async (): Promise<ReadonlyMap<string, Presence>> =>
    parsePresence(await run("scontrol", ...wholeCluster, "--oneliner", "show", "nodes"));

  async function look(given: string): Promise<ScheduledNode | null> {
    const line =
      (await lineOf(given)) ??
      (await lines()).find((each) => each.name.toLowerCase() === given.toLowerCase());
    if (line === undefined) return null;
    const { name } = line;
    const drained = /^drain/.test(line.state) ? line : await lineOf(name, "--states=drain");
    const [drain = null] = await withJobs(drained === undefined ? [] : [drainOf(drained)]);
    const [down] = await withJobs(drain === null && isDown(line) ? [downOf(line)] : []);
    return { name, drain, isDown: isDown(line), ...(down === undefined ? {} : { down }) };
  }

  async function undrain({ name }: ScheduledNode): Promise<void> {
    const line = await lineOf(name);
    if (line === undefined) return;
    if (line.state.startsWith("inval"))
      throw new SchedulerError(
        `Node ${name} has an invalid registration in Slurm: ${line.reason}. Restart slurmd on the node.`,
        {
          code: "SCHEDULER_FAILED",
          nextStep: "The node's resources must match its definition in slurm.conf.",
        },
      );
    // Slurm brings back by itself a node that it only does not hear.
    if (isInService(line)) return;
    // "resume" would call off the reboot.
    await run("scontrol", "update", `nodename=${name}`, `state=${rebootsSoon(line) ? "undrain" : "resume"}`);
    for (let looks = 0; looks < registerLooks && (await lineOf(name))?.state.includes("*"); looks += 1)
      await sleep(registerMs);
  }

  return {
    scheduler: "slurm",
    access: () => slurmAccess(run),
    drains: async () => {
      const drained = await lines("--states=drain");
      const names = new Set(drained.map(({ name }) => name));
      const down = (await lines("--states=down,fail")).filter(
        (line) => isDown(line) && !names.has(line.name),
      );
      return await withJobs([...drained.map(drainOf), ...down.map(downOf)]);
    },
    inService: async (names) => {
      const accepting = new Set((await lines()).filter(acceptsJobs).map(({ name }) => name.toLowerCase()));
      return names.filter((name) => accepting.has(name.toLowerCase()));
    },
    nodeNames: async () => [...(await allNodes()).keys()],
    presence: async (names) => {
      const nodes = await allNodes();
      return new Map(names.map((name) => [name, nodes.get(name) ?? "deleted"]));
    },
    look,
    drain: async ({ name }, order) => {
      await run("scontrol", "update", `nodename=${name}`, "state=drain", `reason=${markedReason(order)}`);
    },
    undrain,
    rebootWarnings: async () => rebootWarnings(await run("scontrol", "show", "config")),
    // A reason would replace our mark, and ASAP or a next state would return the node before its validation.
    reboot: async ({ name }) => {
      await run("scontrol", "reboot", name);
    },
  };
}

function readLine(line: string): Line {
  const [name = "", state = "", user = "", at = "", ...reason] = line.split("|");
  const since = Date.parse(`${at}Z`) / 1000;
  return {
    name,
    state,
    user: user === "Unknown" ? "" : user,
    since: Number.isNaN(since) ? null : since,
    reason: reason.join("|"),
  };
}

function drainOf({ name, state, user, since, reason }: Line): Drain {
  const jobs = /^(?:drained|down|reboot)/.test(state) ? 0 : null;
  return { node: name, scheduler: "slurm", ...readReason(reason, user), since, jobs, jobIds: [] };
}

function downOf(line: Line): Drain {
  const word = /^[a-z_]*/.exec(line.state)?.[0] ?? "";
  const state = rebootsSoon(line)
    ? "rebooting"
    : isInService(line)
      ? "not responding"
      : (stateWords[word] ?? word);
  const marked = drainOf(line);
  if (marked.repairBoot !== undefined && state === "down" && line.reason.includes("reboot timed out"))
    return { ...marked, state };
  const { repairBoot: _, ...drain } = marked;
  return { ...drain, alert: null, state, reason: drain.reason === "none" ? "" : drain.reason };
}

function linesOf(output: string): string[] {
  return output.split("\n").filter((line) => line !== "");
}
