import type { RememberedRank } from "@ringrift/protocol";
import type { FilePart, FileRange } from "./reader-process.ts";

/** A shell or Slurm creates the file just before it starts the process. */
export const creationLeadSeconds = 2;
export const sizeOnly: FileRange = { from: 0, maxBytes: 0 };

type FileStart = NonNullable<RememberedRank["log"]>["starts"][number];

/** A held file, as far as it belongs to one process. */
export interface RankFile {
  /** The same for all writers of the file. */
  readonly path: string;
  /** False if other nodes of the job may hold it too. */
  readonly isOnlyHere: boolean;
  read(range: FileRange): Promise<FilePart | null>;
  /** An offset after all output of earlier processes; null while the file is unreadable. */
  start(atEnd: boolean): Promise<number | null>;
  knownStart(): FileStart | undefined;
  /** After the process has exited: where the output of later processes begins. */
  end(): Promise<number | undefined>;
  /** Looks for the file's successor if it was renamed. Call it when the file has no new output. */
  checkRotation(): Promise<void>;
}

interface StartEvidence {
  /** Null if an earlier process is known to have written to the file. */
  readonly startedAt: number | null;
  readonly sizeAtStart: Promise<FilePart | null>;
  /** From before the agent restarted. */
  readonly remembered: readonly FileStart[];
}

export function createFileStart(
  read: RankFile["read"],
  { startedAt, sizeAtStart, remembered }: StartEvidence,
): Pick<RankFile, "start" | "knownStart"> {
  let known: FileStart | undefined;
  return {
    knownStart: () => known,
    async start(atEnd) {
      const part = (atEnd ? null : await sizeAtStart) ?? (await read(sizeOnly));
      if (part === null) return null;
      const isOwn = startedAt !== null && part.createdAt >= startedAt - creationLeadSeconds;
      const offset = remembered.find(({ file }) => file === part.id)?.offset ?? (isOwn ? 0 : part.size);
      known = { file: part.id, offset: atEnd ? part.size : offset };
      return known.offset;
    },
  };
}
