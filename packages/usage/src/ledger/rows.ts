// core: pure
import type { JobOwner } from "@ringrift/protocol";
import { jobOwnerOf, usageClasses } from "@ringrift/protocol/internal";

/**
 * Each section is a separate breakdown of the same time. Stored by index.
 * `detail` holds the rows of `unconfirmed`, `returned` and `restarts`. Version 0.3.0 drops unknown sections when it
 * copies a block, but keeps this one, and reads only its rows with `jobs`.
 */
export const sections = ["cluster", "node", "user", "job", "fault", "verdict", "detail"] as const;
export type Section = (typeof sections)[number];

/** Derived from ended jobs, and replaced whenever their records change. */
export const outcomeColumns = [
  // GPU-seconds of lost work, failed attempts, and those of them without a checkpoint mark.
  "lost",
  "failed",
  "unmarked",
  // See NodeFailures.
  "jobs",
  "failures",
  "jobSeconds",
  "jobShares",
] as const;

/** Their order is part of the replication format. */
export const columns = [
  // GPU-seconds.
  ...usageClasses,
  // The part of `free` that no scheduler confirmed.
  "unverified",
  // Elapsed seconds during which a job had such GPUs.
  "idleElapsed",
  "hungElapsed",
  "incidents",
  ...outcomeColumns,
] as const;
export type Column = (typeof columns)[number];
export type Amounts = Record<Column, number>;

export interface Row extends Amounts {
  readonly key: string;
  /** A job's owner or a node's profile as JSON, or a fault's name. */
  label: string;
}

export type ReturnKey = readonly [node: string, fault: string, seconds: number, isAutomatic: boolean];

/** Job interruptions with and without an automatic restart, and the restarts of all other attempts. */
export type RestartOutcome = "restarted" | "notRestarted" | "otherRestart";

export const restartKey = (outcome: RestartOutcome): string => JSON.stringify(["", outcome]);

type OwnerRows = readonly [job: Row, user: Row];

/** Per section and block. Further keys are added up under `overflowKey`. */
export const maxRows = 20_000;
export const overflowKey = "";

const zeros = Object.fromEntries(columns.map((column) => [column, 0])) as Amounts;

/** The totals of one hour or day. Accessors create a missing row, and mark the row as changed. */
export class Rows {
  readonly #sections = new Map(sections.map((section) => [section, new Map<string, Row>()]));
  readonly #changed = new Map<Row, Section>();
  #owners = new WeakMap<JobOwner, OwnerRows>();

  of(section: Section): ReadonlyMap<string, Readonly<Row>> {
    return this.#sections.get(section) as Map<string, Row>;
  }

  row(section: Section, key: string, label: string = ""): Row {
    const rows = this.of(section) as Map<string, Row>;
    const found = rows.get(key);
    const isFull = rows.size - Number(rows.has(overflowKey)) >= maxRows;
    if (found === undefined && isFull && key !== overflowKey) return this.row(section, overflowKey);
    const row = found ?? { ...zeros, key, label };
    if (found === undefined) rows.set(key, row);
    // As in SQL's max(), an owner with a name sorts after the same owner without one.
    else if (label > row.label) row.label = label;
    this.#changed.set(row, section);
    return row;
  }

  cluster(): Row {
    return this.row("cluster", "cluster");
  }

  ofOwner(owner: JobOwner): OwnerRows {
    const known = this.#owners.get(owner);
    if (known !== undefined) return known;
    const job = this.row("job", jobRowKey(owner), JSON.stringify(jobOwnerOf(owner)));
    const rows = [job, this.row("user", userOf(owner))] as const;
    this.#owners.set(owner, rows);
    return rows;
  }

  fault(node: string, name: string): Row {
    return this.row("fault", JSON.stringify([node, name]), name);
  }

  /** The part of a node's failures that has no node evidence, by user. */
  unconfirmed(node: string, owner: JobOwner): Row {
    return this.row("detail", JSON.stringify([node, userOf(owner)]));
  }

  /** Counts the outages that ended after the same time, in `incidents`. */
  returned(...key: ReturnKey): Row {
    return this.row("detail", JSON.stringify(key));
  }

  /** Counts attempts, in `failed`. */
  restarts(outcome: RestartOutcome): Row {
    return this.row("detail", restartKey(outcome));
  }

  /** The rows that may differ from the last save. */
  changes(): (readonly [Section, Row])[] {
    return Array.from(this.#changed, ([row, section]) => [section, row]);
  }

  markSaved(): void {
    this.#changed.clear();
    this.#owners = new WeakMap();
  }

  /** Those that are not all zero. */
  *entries(): Generator<readonly [Section, Row]> {
    for (const [section, rows] of this.#sections)
      for (const row of rows.values()) if (columns.some((column) => row[column] !== 0)) yield [section, row];
  }
}

/** The UID in a container identifies nobody, so pods are grouped by namespace. */
function userOf({ kind, name, user }: JobOwner): string {
  const namespace = name.includes("/") ? `namespace ${name.split("/")[0]}` : null;
  return (kind === "kubernetes" ? namespace : user) || "(unknown user)";
}

export function jobRowKey({ kind, id }: JobOwner): string {
  return `${kind}:${id}`;
}

/** The node of a `fault` or `detail` row. */
export function nodeOfRow({ key }: Pick<Row, "key">): string {
  return key === overflowKey ? "" : JSON.parse(key)[0];
}

export function addAmounts(to: Amounts, from: Amounts): Amounts {
  for (const column of columns) to[column] += from[column];
  return to;
}

export function sumOf(rows: readonly Amounts[]): Amounts {
  return rows.reduce(addAmounts, { ...zeros });
}

export function gpuSeconds(amounts: Amounts): number {
  return usageClasses.reduce((sum, name) => sum + amounts[name], 0);
}
