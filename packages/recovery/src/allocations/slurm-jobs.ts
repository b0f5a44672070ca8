// core: pure
import type { JobOwner } from "@ringrift/protocol";
import { expandNodeList, plainText } from "@ringrift/protocol/internal";
import { type Gres, parseGres } from "./slurm-gres.ts";

/** The submit time starts a record. The name is last because it can contain any character. */
export const queueFormat = "%V|%A|%i|%u|%N|%h|%j";

export interface Holding {
  readonly job: JobOwner;
  readonly isExclusive: boolean;
  /** Undefined if the job's details were not found. */
  readonly gres: Gres | undefined;
}

interface QueuedJob {
  readonly job: JobOwner;
  readonly isExclusive: boolean;
  readonly submitTime: string;
  readonly nodes: readonly string[];
  /** GRES by node, for each record of scontrol that matches the job. */
  readonly details: ReadonlyMap<string, Gres>[];
}

/**
 * Joins the jobs of squeue with their GRES from `scontrol -d -o show job`.
 *
 * Slurm prints user text unescaped, so a name or comment can imitate whole lines. Both outputs are therefore split at
 * submit times, which the caller makes unforgeable. Identity and nodes come from squeue, and GRES from the part of
 * scontrol's record between the submit time and the next free text.
 */
export class SlurmJobs {
  readonly #jobs = new Map<string, QueuedJob>();
  /** The IDs before the next submit time: the real one, and any imitations. */
  #candidates: ReadonlySet<string> = new Set();

  get isEmpty(): boolean {
    return this.#jobs.size === 0;
  }

  /** Adds one record in `queueFormat`. */
  addQueued(record: string): void {
    const [submitTime = "", id = "", arrayId = "", user = "", nodes = "", oversubscribe, ...name] =
      record.split("|");
    if (!/^\d+$/.test(id) || nodes === "") return;
    const job: JobOwner = {
      kind: "slurm",
      id,
      name: plainText(name.join("|")),
      user: plainText(user),
      ...(/^\d+_\d+$/.test(arrayId) && { arrayId }),
    };
    const isExclusive = oversubscribe === "NO";
    this.#jobs.set(id, { job, isExclusive, submitTime, nodes: expandNodeList(nodes), details: [] });
  }

  /** Adds scontrol's output from one submit time to the next: the end of one job and the start of another. */
  addDetails(segment: string): void {
    const candidates = [...this.#candidates]
      .flatMap((id) => this.#jobs.get(id) ?? [])
      .filter(({ submitTime }) => segment.startsWith(`${submitTime} `));
    this.#candidates = new Set([...segment.matchAll(/^JobId=(\d+) /gm)].map(([, id = ""]) => id));
    if (candidates.length === 0) return;
    const details = parseDetails(segment);
    const [match, rival] = candidates.filter(
      ({ nodes }) => nodes.length === details.size && nodes.every((node) => details.has(node)),
    );
    if (rival === undefined) match?.details.push(details);
  }

  byNode(): ReadonlyMap<string, readonly Holding[]> {
    const holdings = new Map<string, Holding[]>();
    for (const { job, isExclusive, nodes, details } of this.#jobs.values())
      for (const node of nodes) {
        const own = holdings.get(node) ?? [];
        own.push({ job, isExclusive, gres: details.length === 1 ? details[0]?.get(node) : undefined });
        holdings.set(node, own);
      }
    return holdings;
  }
}

function parseDetails(segment: string): ReadonlyMap<string, Gres> {
  const trusted = segment.slice(0, Math.max(0, segment.indexOf(" MinCPUsNode=")));
  const details = new Map<string, Gres>();
  for (const [, nodes = "", list = ""] of trusted.matchAll(/ Nodes=(\S+) CPU_IDs=\S* Mem=\d+ GRES=(\S*)/g)) {
    const gres = parseGres(list);
    for (const node of expandNodeList(nodes)) details.set(node, gres);
  }
  return details;
}
