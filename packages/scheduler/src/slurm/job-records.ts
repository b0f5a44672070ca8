// core: pure
// Slurm prints user text unescaped, so a name or comment can imitate whole lines. Its output is therefore split at submit
// times, which the caller makes unforgeable. Identity and nodes come from squeue, and GRES from the part of scontrol's
// record between the submit time and the next free text.
import type { JobOwner } from "@ringrift/protocol";
import { expandNodeList, plainText } from "@ringrift/protocol/internal";
import { type Gres, parseGres } from "./gres.ts";

/** Earlier versions have no Exclusive field, and show OverSubscribe=NO only for exclusive jobs. */
const exclusiveFieldVersion = 26;

export type GresByNode = ReadonlyMap<string, Gres>;

export interface SlurmJob {
  readonly owner: JobOwner;
  readonly state: string;
  /** A requeue renews it. */
  readonly submitTime: string;
  readonly nodes: readonly string[];
  readonly isExclusive: boolean;
  /** Undefined until the job's details have been read. */
  readonly gres?: GresByNode | undefined;
}

/** The submit time starts a record. The name is last because it can contain any character. */
export function queueFormat(majorVersion: number): string {
  return majorVersion < exclusiveFieldVersion
    ? "--format=%V|%A|%i|%u|%N|%T|%h|%j"
    : "--Format=SubmitTime:0|,JobID:0|,JobArrayID:0|,UserName:0|,NodeList:0|,State:0|,Exclusive:0|,Name:0";
}

/** Parses one record in `queueFormat`. */
export function parseJob(record: string, majorVersion: number): SlurmJob | null {
  const [submitTime = "", id = "", arrayId = "", user = "", nodes = "", state = "", sharing = "", ...name] =
    record.split("|");
  if (!/^\d+$/.test(id)) return null;
  return {
    owner: {
      kind: "slurm",
      id,
      name: plainText(name.join("|")),
      user: plainText(user),
      ...(/^\d+_\d+$/.test(arrayId) && { arrayId }),
    },
    state,
    submitTime,
    nodes: nodes === "" ? [] : expandNodeList(nodes),
    isExclusive: (majorVersion < exclusiveFieldVersion ? ["NO"] : ["NODE", "TOPO"]).includes(sharing),
  };
}

/** Finds the GRES of known jobs in the output of `scontrol --details --oneliner show job`. */
export class JobDetails {
  readonly #jobs: ReadonlyMap<string, SlurmJob>;
  /** Null for a job that matches several records. */
  readonly #found = new Map<string, GresByNode | null>();
  /** The IDs before the next submit time: the real one, and any imitations. */
  #candidates: ReadonlySet<string> = new Set();

  constructor(jobs: readonly SlurmJob[]) {
    this.#jobs = new Map(jobs.map((job) => [job.owner.id, job]));
  }

  /** Adds the output from one submit time to the next: the end of one job and the start of another. */
  add(segment: string): void {
    const candidates = [...this.#candidates]
      .flatMap((id) => this.#jobs.get(id) ?? [])
      .filter(({ submitTime }) => segment.startsWith(`${submitTime} `));
    this.#candidates = new Set([...segment.matchAll(/^JobId=(\d+) /gm)].map(([, id = ""]) => id));
    if (candidates.length === 0) return;
    const gres = parseDetails(segment);
    const [match, rival] = candidates.filter(
      ({ nodes }) => nodes.length === gres.size && nodes.every((node) => gres.has(node)),
    );
    if (match !== undefined && rival === undefined)
      this.#found.set(match.owner.id, this.#found.has(match.owner.id) ? null : gres);
  }

  byJob(): [string, GresByNode][] {
    return [...this.#found].filter((entry): entry is [string, GresByNode] => entry[1] !== null);
  }
}

function parseDetails(segment: string): GresByNode {
  const trusted = segment.slice(0, Math.max(0, segment.indexOf(" MinCPUsNode=")));
  const details = new Map<string, Gres>();
  for (const [, nodes = "", list = ""] of trusted.matchAll(/ Nodes=(\S+) CPU_IDs=\S* Mem=\d+ GRES=(\S*)/g)) {
    const gres = parseGres(list);
    for (const node of expandNodeList(nodes)) details.set(node, gres);
  }
  return details;
}

export function jobsByNode(jobs: Iterable<SlurmJob>): ReadonlyMap<string, readonly SlurmJob[]> {
  const byNode = new Map<string, SlurmJob[]>();
  for (const job of jobs)
    for (const node of job.nodes) {
      const own = byNode.get(node) ?? [];
      own.push(job);
      byNode.set(node, own);
    }
  return byNode;
}
