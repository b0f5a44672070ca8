// core: pure
import type { Shape } from "@ringrift/protocol";
import { z } from "zod";

/** One scan of a stage's directory. Times are the file system's, in seconds since 1970; 0 stands for none. */
export interface DirectoryScan {
  /** The newest modification time that is not in the future. */
  readonly mtime: number;
  /** The newest inode change time. Unlike the modification time, no program can set it. */
  readonly ctime: number;
  /** A checksum of every file's inode and size. */
  readonly digest: number;
  /** Rises when a file is rewritten at the same size, and falls when one is backdated. */
  readonly mtimeSum: number;
  readonly futureFiles: number;
}

/** What the next scan is compared with. */
export const scanMemorySchema = z.object({
  scannedAt: z.number(),
  /** The highest ever seen, so that files which vanish with their mount are not new when it returns. */
  ctime: z.number(),
  digest: z.number(),
  mtimeSum: z.number(),
  futureFiles: z.number(),
});
type ScanMemory = Shape<typeof scanMemorySchema>;

/** Scans are at most this far apart, unless the agent or the file server was down. */
const scanGapSeconds = 300;

/**
 * When the newest data arrived, on the agent's clock; null if the scan shows nothing new. The first scan has to rely on
 * modification times. Later ones compare the file system's times with each other, so clock skew does not matter.
 */
export function arrivalTime(
  scan: DirectoryScan,
  previous: ScanMemory | undefined,
  nowSeconds: number,
  wallSeconds: number,
): number | null {
  const ownTime = (time: number): number => nowSeconds - Math.max(0, wallSeconds - time);
  const modifiedAt = scan.mtime === 0 ? null : ownTime(scan.mtime);
  if (previous === undefined) return modifiedAt;
  const hasSameFiles = scan.digest === previous.digest;
  if (hasSameFiles && scan.mtimeSum < previous.mtimeSum) return modifiedAt;
  // chmod and renames raise the ctime too. Deletions do not.
  if (hasSameFiles && scan.mtimeSum === previous.mtimeSum) return null;
  if (scan.ctime > previous.ctime)
    return Math.max(ownTime(scan.ctime), Math.min(nowSeconds, previous.scannedAt + scanGapSeconds));
  // The highest ctime can itself be in the future: a server's clock was set back, or an object store reports the mtime as ctime.
  return modifiedAt !== null && modifiedAt > previous.scannedAt - scanGapSeconds ? modifiedAt : null;
}

export function rememberScan(
  { ctime, digest, mtimeSum, futureFiles }: DirectoryScan,
  previous: ScanMemory | undefined,
  nowSeconds: number,
): ScanMemory {
  return {
    scannedAt: nowSeconds,
    ctime: Math.max(ctime, previous?.ctime ?? 0),
    digest,
    mtimeSum,
    futureFiles,
  };
}
