// core: pure

export interface Collected {
  readonly status: "collected" | "truncated" | "missing" | "failed" | "timed_out" | "interrupted" | "skipped";
  readonly detail?: string;
  /** A collector that failed or was stopped may still have partial output. */
  readonly content?: Buffer;
}

export interface BundleEntry extends Collected {
  readonly file: string;
  readonly source: string;
}

export interface ManifestEntry extends Omit<BundleEntry, "content"> {
  /** Null if the archive does not contain the file. */
  readonly bytes: number | null;
}

export interface Manifest {
  readonly schema: "ringrift.bundle/1";
  readonly node: string;
  readonly createdAt: string;
  readonly version: string;
  /** The alert whose automatic repair saved the bundle. */
  readonly alert: string | null;
  readonly notes: readonly string[];
  readonly files: readonly ManifestEntry[];
}

/** The files that the summary is derived from. */
export const bundleFiles = {
  system: "system.txt",
  smi: "nvidia-smi/query.xml",
  kernel: "kernel/current.log",
  parts: "agent/parts.json",
  events: "agent/events.jsonl",
  serverEvents: "cluster/node-events.json",
  maintenance: "agent/maintenance.json",
} as const;

/** "timed out: stopped after 60 s (partial output included)" */
export function entryStatusText({ status, detail, bytes }: ManifestEntry): string {
  const isPartial = bytes !== null && status !== "collected" && status !== "truncated";
  return `${status.replace("_", " ")}${detail === undefined ? "" : `: ${detail}`}${isPartial ? " (partial output included)" : ""}`;
}

export function textOfEntry(entries: readonly BundleEntry[], name: string): string {
  return entries.find(({ file }) => file === name)?.content?.toString() ?? "";
}

/** A cut line could end in part of a secret, which redaction would not recognize. */
export function completeLines(content: Buffer): Buffer {
  return content.subarray(0, content.lastIndexOf("\n") + 1);
}
