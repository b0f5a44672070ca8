import type { ProcessState } from "@ringrift/files/internal";
import { descriptorsIn } from "../output/descriptors.ts";
import { createFileReader } from "../output/file-reader.ts";
import { holdFile } from "../output/held-file.ts";
import { readJobUser } from "../output/job-user.ts";
import { createMemoryTextReader, within } from "../owners/memory-text.ts";
import type { OwnedProcess } from "../owners/process-owner.ts";
import {
  createProcessOwners,
  type ProcessOwners,
  type ProcessOwnersOptions,
} from "../owners/process-owners.ts";
import { jobOfStepTitle } from "../owners/slurm-step.ts";
import { batchOpenMode, hasAppendDirective, hasTruncateOption } from "./open-mode.ts";
import { createProcessTreeReader, type ProcessTree } from "./process-tree.ts";
import { hasTruncatingRedirect } from "./redirects.ts";

/** A process can redirect its output after it has started. */
const recheckMs = 60_000;
/** Slurm's default `max_script_size`. */
const wholeScript = { from: 0, maxBytes: 4 * 1024 * 1024 };
const scriptWaitMs = 1000;
const maxScripts = 256;

type Entry = readonly [pid: number, process: OwnedProcess];
/** Whether the next attempt keeps the output. Undefined if a read timed out, or the processes have exited. */
type Verdict = boolean | undefined;

const keyOf = ([pid, { startTicks }]: Entry): string => `${pid} ${startTicks}`;

/**
 * Like `createProcessOwners`, but `appendsOutput` stays true only if the job's batch script, `srun` commands and
 * redirects on this node agree with the environment. It never opens an output file.
 */
export function createCheckedOwners(options: ProcessOwnersOptions): ProcessOwners {
  const { procRoot } = options;
  // Shared, because each reader can lose a thread to a hung process.
  const memory = createMemoryTextReader();
  const owners = createProcessOwners(options, memory);
  const descriptors = descriptorsIn(procRoot);
  const readTree = createProcessTreeReader(procRoot);
  const readFile = createFileReader();
  const scripts = new Map<string, Verdict>();
  let checks = new Map<string, { readonly at: number; readonly appends: Verdict } | undefined>();

  async function textsOf(processes: readonly ProcessState[], file: string): Promise<string[] | undefined> {
    const texts = await memory.read(processes.map(({ pid }) => `${procRoot}/${pid}/${file}`));
    return texts.size < processes.length ? undefined : [...texts.values()];
  }

  async function scriptAppends(script: ProcessState): Promise<Verdict> {
    const [environment] = (await textsOf([script], "environ")) ?? [];
    if (!environment) return undefined;
    const mode = batchOpenMode(environment);
    if (mode !== "inherited") return mode === "append";
    const { pid } = script;
    const fd = descriptors
      .descriptorsOf(pid)
      .find((each) => descriptors.targetOf(pid, each).endsWith("/slurm_script"));
    // A shell that has executed another program has reordered the environment, and closed the script.
    if (fd === undefined && script.name !== "slurm_script") return false;
    const user = readJobUser(procRoot, script);
    if (fd === undefined || user === null) return undefined;
    const file = await holdFile(`${procRoot}/${pid}/fd/${fd}`);
    if (file === null) return undefined;
    const part = await readFile({ ...file, user }, wholeScript).finally(file.close);
    return part === null ? undefined : hasAppendDirective(part.data.toString());
  }

  async function batchAppends(step: ProcessState, tree: ProcessTree): Promise<Verdict> {
    const key = `${step.pid} ${step.startTicks}`;
    const children = tree.descendants(step).filter(({ parent }) => parent === step.pid);
    const script = children.find(({ name }) => name === "slurm_script") ?? children[0];
    if (scripts.size > maxScripts) scripts.clear();
    if (script !== undefined && scripts.get(key) === undefined)
      await within(
        scriptWaitMs,
        scriptAppends(script).then((appends) => scripts.set(key, appends ?? scripts.get(key))),
      );
    return scripts.get(key);
  }

  async function jobAppends(id: string, entries: readonly Entry[], tree: ProcessTree): Promise<Verdict> {
    const titles = await textsOf(tree.steps, "cmdline");
    if (titles === undefined) return undefined;
    const job = tree.steps
      .filter((_, index) => jobOfStepTitle(titles[index] ?? "") === id)
      .flatMap(tree.descendants);
    const sruns = job.filter(({ name }) => name === "srun");
    const own = entries.flatMap(([pid]) => tree.lineage(pid));
    const writers = [...own, ...sruns.flatMap(({ pid }) => tree.lineage(pid))];
    if (hasTruncatingRedirect(writers, job, descriptors)) return false;
    const commandLines = await textsOf([...new Set(sruns)], "cmdline");
    if (commandLines === undefined || own.length === 0) return undefined;
    if (commandLines.some(hasTruncateOption)) return false;
    const batch = tree.steps.find((_, index) => titles[index]?.startsWith(`slurmstepd: [${id}.batch`));
    return batch === undefined || (await batchAppends(batch, tree));
  }

  /** A truncation is final: `srun` and `tee` can exit before the ranks do. */
  function isDue(entry: Entry): boolean {
    const last = checks.get(keyOf(entry));
    return last?.appends === undefined || (last.appends && performance.now() - last.at >= recheckMs);
  }

  async function check(entries: readonly Entry[]): Promise<void> {
    const tree = readTree();
    for (const [id, group] of Map.groupBy(entries, ([, { owner }]) => owner.id)) {
      const appends = await jobAppends(id, group, tree);
      for (const key of group.map(keyOf))
        checks.set(key, { at: performance.now(), appends: appends ?? checks.get(key)?.appends });
    }
  }

  return {
    async read(pids, signal) {
      const owned = new Map(await owners.read(pids, signal));
      const claims = [...owned].filter(([, { appendsOutput }]) => appendsOutput);
      checks = new Map(claims.map(keyOf).map((key) => [key, checks.get(key)]));
      if (claims.some(isDue)) await check(claims.filter(isDue));
      for (const [pid, process] of claims)
        if (!checks.get(keyOf([pid, process]))?.appends) owned.set(pid, { ...process, appendsOutput: false });
      return owned;
    },
  };
}
