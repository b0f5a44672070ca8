import { gzipSync } from "node:zlib";
import { clip, singleLine } from "@ringrift/protocol/internal";
import { packTar } from "modern-tar";
import { productVersion } from "../product-version.ts";
import { bugReport, bugReportCollector } from "./bug-report.ts";
import type { BundleOptions, BundleRequest } from "./bundle-options.ts";
import { runCollector } from "./collector.ts";
import { hostCollectors } from "./host-collectors.ts";
import { notInstalled } from "./host-tool.ts";
import { knownSecrets } from "./known-secrets.ts";
import { type BundleEntry, bundleFiles, type Manifest } from "./manifest.ts";
import { createRedactor, type Redact } from "./redact.ts";
import { smiReportOf, summaryText } from "./summary.ts";

export interface Bundle {
  /** A .tar.gz file. */
  readonly archive: Buffer;
  readonly manifest: Manifest;
}

const withoutRoot =
  "Collected without root: the kernel log, system serial numbers, fault history and vendor reports may be missing. For a complete bundle, use sudo.";
/** Time to redact the part of NVIDIA's report that was written before it was stopped. */
const bugReportGraceMs = 120_000;

/** "ringrift-bundle-gpu-7-20261231T124500Z" */
export function bundleName(nodeId: string, at: Date): string {
  return `ringrift-bundle-${nodeId.replace(/[^\w.-]/g, "_").slice(0, 100)}-${at.toISOString().replace(/[-:]|\.\d+/g, "")}`;
}

/** Collects a support bundle in at most 14 minutes. A collector's failure is recorded in the manifest, never thrown. */
export async function createBundle(
  options: BundleOptions,
  at: Date,
  request: BundleRequest = {},
): Promise<Bundle> {
  const { signal = new AbortController().signal, timeoutMs = 60_000, bugReportTimeoutMs = 600_000 } = request;
  const redact = createRedactor(await knownSecrets(options));
  const collectors = [...hostCollectors(options), ...(request.collectors ?? [])];
  const entries = await Promise.all(
    collectors.map((collector) => runCollector(collector, timeoutMs, signal)),
  );
  const header: Omit<Manifest, "files"> = {
    schema: "ringrift.bundle/1",
    node: options.nodeId,
    createdAt: at.toISOString(),
    version: `${productVersion()}, Node.js ${process.versions.node}`,
    alert: request.alert ?? null,
    notes: process.geteuid?.() === 0 ? [] : [withoutRoot],
  };
  const packWith = (report: BundleEntry): Promise<Bundle> => pack(header, [...entries, report], redact);

  if (request.skipsBugReport === true) return await packWith({ ...bugReport, status: "skipped" });
  const collector = bugReportCollector(options.hostRoot, needsSafeMode(entries, request), redact);
  if (collector === null) return await packWith({ ...bugReport, ...notInstalled });
  const preliminary = await packWith({ ...bugReport, status: "interrupted" });
  if (signal.aborted) return preliminary;
  request.beforeBugReport?.(preliminary.archive);
  return await packWith(await runCollector(collector, bugReportTimeoutMs, signal, bugReportGraceMs));
}

/** Safe mode omits the queries that can hang a host. Only a repair knows that a node is empty when nvidia-smi fails. */
function needsSafeMode(entries: readonly BundleEntry[], { alert }: BundleRequest): boolean {
  if (entries.some(({ file, status }) => file === bundleFiles.smi && status === "timed_out")) return true;
  return smiReportOf(entries)?.gpus.some(({ processes }) => processes?.length !== 0) ?? alert === undefined;
}

async function pack(
  header: Omit<Manifest, "files">,
  raw: readonly BundleEntry[],
  redact: Redact,
): Promise<Bundle> {
  const entries = raw.map((entry) => redactEntry(entry, redact));
  const files = entries.map(({ content, ...entry }) => ({ ...entry, bytes: content?.length ?? null }));
  const manifest = { ...header, files };
  const mtime = new Date(header.createdAt);
  const directory = bundleName(header.node, mtime);
  const members = [
    // From the raw entries: a mask can make a field longer than its schema allows.
    { file: "summary.txt", content: redact(Buffer.from(summaryText(manifest, raw))) },
    { file: "manifest.json", content: Buffer.from(`${JSON.stringify(manifest, null, 2)}\n`) },
    ...entries,
  ].flatMap(({ file, content: body }) =>
    body === undefined
      ? []
      : [{ header: { name: `${directory}/${file}`, size: body.length, mode: 0o600, mtime }, body }],
  );
  return { archive: gzipSync(await packTar(members)), manifest };
}

function redactEntry({ file, source, status, detail, content }: BundleEntry, redact: Redact): BundleEntry {
  const hasContent = content !== undefined && (content.length > 0 || status === "collected");
  return {
    file,
    source,
    status,
    ...(detail !== undefined && { detail: clip(singleLine(redact(Buffer.from(detail)).toString()), 300) }),
    ...(hasContent && { content: file === bugReport.file ? content : redact(content) }),
  };
}
