import { createReadStream } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { createGunzip, gzipSync } from "node:zlib";
import { isPresent } from "@ringrift/files/internal";
import { errorText } from "@ringrift/protocol/internal";
import type { Collector } from "./collector.ts";
import { runCommand, toolCommand } from "./host-tool.ts";
import { type Collected, completeLines } from "./manifest.ts";
import type { Redact } from "./redact.ts";

export const bugReport = { file: "nvidia-bug-report.log.gz", source: "nvidia-bug-report.sh" } as const;

const logName = "nvidia-bug-report.log";
const mebibyte = 2 ** 20;
const maxTextBytes = 256 * mebibyte;
const maxCompressedBytes = 64 * mebibyte;
/** In a pod, the host's root is read-only. An inherited descriptor reaches our directory from within the chroot. */
const scratch = "/proc/self/fd/9";
const launcher = `cd "$0" && exec 9<. || exit; ulimit -f ${maxTextBytes / 512} 2>/dev/null; exec "$@"`;

/** Null if the script is not installed. The content is compressed, so this collector redacts it itself. */
export function bugReportCollector(hostRoot: string, isSafeMode: boolean, redact: Redact): Collector | null {
  const command = toolCommand(hostRoot, bugReport.source, [`TMPDIR=${scratch}`]);
  if (command === null) return null;
  const mode = isSafeMode ? ["--safe-mode"] : [];
  return {
    file: bugReport.file,
    source: [bugReport.source, ...mode].join(" "),
    collect: async (signal) => {
      // The chart's containers have no writable /tmp.
      const directory = await mkdtemp(join(tmpdir(), "ringrift-bundle-")).catch(() =>
        mkdtemp("/dev/shm/ringrift-bundle-"),
      );
      try {
        const args = ["--output-file", join(scratch, logName), ...mode];
        const { content: _, ...run } = await runCommand(
          ["/bin/sh", "-c", launcher, directory, ...command, ...args],
          signal,
        );
        // Without gzip, the script writes plain text.
        const path = [`${logName}.gz`, logName].map((name) => join(directory, name)).find(isPresent);
        const report: Collected =
          path === undefined
            ? { status: "failed", detail: "the script wrote no report" }
            : await redactReport(path, run.status === "collected", redact);
        return run.status === "collected"
          ? report
          : { ...run, ...(report.content && { content: report.content }) };
      } finally {
        await rm(directory, { recursive: true, force: true }).catch(() => undefined);
      }
    },
  };
}

/** Works in blocks of whole lines, so that memory stays bounded. Like the original, the result has many gzip members. */
async function redactReport(path: string, isFinished: boolean, redact: Redact): Promise<Collected> {
  const file = createReadStream(path);
  const text: AsyncIterable<Buffer> = path.endsWith(".gz")
    ? pipeline(file, createGunzip(), () => undefined)
    : file;
  const members: Buffer[] = [];
  let pending: Buffer[] = [];
  let [textBytes, flushedAt, compressedBytes] = [0, 0, 0];
  const flush = (): void => {
    const block = Buffer.concat(pending);
    const lines = completeLines(block);
    const member = gzipSync(redact(lines));
    members.push(member);
    compressedBytes += member.length;
    pending = [block.subarray(lines.length)];
    flushedAt = textBytes;
  };
  let outcome: Collected = { status: "collected" };
  try {
    for await (const chunk of text) {
      pending.push(chunk);
      textBytes += chunk.length;
      if (textBytes - flushedAt >= mebibyte) flush();
      const longestLine = pending[0]?.length ?? 0;
      if (textBytes > maxTextBytes || compressedBytes > maxCompressedBytes || longestLine > 16 * mebibyte)
        throw new Error("size limit reached");
    }
    if (isFinished) pending.push(Buffer.from("\n"));
  } catch (error) {
    outcome = { status: "truncated", detail: `${errorText(error)} after ${textBytes} bytes` };
  }
  flush();
  return { ...outcome, content: Buffer.concat(members) };
}
