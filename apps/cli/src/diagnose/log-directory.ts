import { opendir, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { unreadableLog } from "./log-input.ts";

const maxEntries = 100_000;
const maxFiles = 10_000;
const maxDepth = 8;
/** The nodes of one run create their directories right after the rendezvous. */
const startSkewMs = 2000;

const logName =
  /(?:\.(?:log|out|err|error|output|stdout|stderr|[oe]\d+)(?:[._-](?:rank)?\d+)*|(?:^|[._-])(?:logs?|(?:std)?(?:out|err)|output|errors?|rank|node|worker(?:log)?)(?:[\d_-][\w-]*)?(?:\.\d+|\.txt)?)(?:\.(?:gz|zst|xz|bz2))?$/i;
const textName = /^[^.]+$|\.txt(?:\.gz)?$/i;
/** Experiment trackers keep copies of the output of every earlier run. */
const otherDirectory = /^(?:\..*|wandb|site-packages|node_modules|__pycache__)$/;

interface Entry {
  readonly path: string;
  readonly modifiedMs: number;
  readonly bytes: number;
}

export interface LogSelection {
  readonly files: readonly string[];
  /** The files and directories of earlier attempts, runs and jobs. */
  readonly skipped: readonly string[];
}

/** The last attempt in one of torchrun's `RUN-ID_SUFFIX` directories. */
interface Run {
  readonly path: string;
  readonly startMs: number;
  readonly endMs: number;
}

interface Walk {
  entries: number;
  readonly files: Entry[];
  readonly runs: Run[];
  readonly skipped: string[];
}

const attemptOf = (name: string): number => Number(/^attempt_(\d+)$/.exec(name)?.[1] ?? -1);
const largest = (values: readonly number[]): number => values.reduce((a, b) => Math.max(a, b), -1);

/** Adds the directory's files, and returns the names of its subdirectories. */
async function list(directory: string, found: Walk): Promise<string[]> {
  const names: string[] = [];
  for await (const entry of await opendir(directory)) {
    const { name } = entry;
    if (++found.entries > maxEntries)
      throw new Error("it has over 100,000 entries; pass the directory of one job");
    if (entry.isDirectory()) names.push(name);
    else if (logName.test(name) || textName.test(name) || name === "error.json") {
      const path = join(directory, name);
      // A link can dangle, and opening a pipe would block.
      const stats = entry.isFile() ? await stat(path) : await stat(path).catch(() => null);
      if (stats?.isFile()) found.files.push({ path, modifiedMs: stats.mtimeMs, bytes: stats.size });
    }
  }
  return names.filter((name) => !otherDirectory.test(name));
}

async function walk(directory: string, depth: number, found: Walk): Promise<void> {
  if (depth > maxDepth) throw new Error(`it is over ${maxDepth} levels deep; pass the directory of one job`);
  const names = await list(directory, found);
  const last = largest(names.map(attemptOf));
  for (const name of names) {
    const [path, attempt, before] = [join(directory, name), attemptOf(name), found.files.length];
    if (attempt >= 0 && attempt < last) found.skipped.push(path);
    else await walk(path, depth + 1, found);
    if (attempt < 0 || attempt < last) continue;
    const times = found.files.slice(before).map(({ modifiedMs }) => modifiedMs);
    const startMs = times.reduce((a, b) => Math.min(a, b), (await stat(path)).mtimeMs);
    found.runs.push({ path: directory, startMs, endMs: largest([startMs, ...times]) });
  }
}

/** Every launch and every node creates a directory, so only their times tell them apart. */
function earlierRuns(runs: readonly Run[]): string[] {
  return [...Map.groupBy(runs, ({ path }) => dirname(path)).values()].flatMap((siblings) => {
    const lastStartMs = largest(siblings.map(({ startMs }) => startMs));
    return siblings.filter(({ endMs }) => endMs < lastStartMs - startSkewMs).map(({ path }) => path);
  });
}

/** Slurm's default output files, other than those of the latest job. */
function earlierJobs(files: readonly Entry[]): string[] {
  const jobOf = ({ path }: Entry): number => Number(/^slurm-(\d+)[._]/.exec(basename(path))?.[1] ?? -1);
  const last = largest(files.map(jobOf));
  return files.filter((file) => jobOf(file) >= 0 && jobOf(file) < last).map(({ path }) => path);
}

function isInside(path: string, roots: ReadonlySet<string>): boolean {
  return roots.has(path) || (dirname(path) !== path && isInside(dirname(path), roots));
}

async function readDirectory(directory: string): Promise<LogSelection> {
  const found: Walk = { entries: 0, files: [], runs: [], skipped: [] };
  await walk(directory, 0, found);
  const earlier = new Set([...earlierRuns(found.runs), ...earlierJobs(found.files)]);
  const current = found.files.map(({ path }) => path).filter((path) => !isInside(path, earlier));
  const written = new Set(found.files.filter(({ bytes }) => bytes > 0).map(({ path }) => path));
  // Without --redirects or --tee, torchrun writes only error.json.
  const logs = current.filter((path) =>
    basename(path) === "error.json"
      ? !written.has(join(dirname(path), "stderr.log"))
      : logName.test(basename(path)),
  );
  const files = logs.length > 0 ? logs : current;
  if (files.length === 0)
    throw new Error(
      found.runs.length > 0
        ? "its last attempt has no logs; run torchrun with --tee 3"
        : "it contains no log files, such as *.log, *.out or *.err; pass the files by name",
    );
  if (files.length > maxFiles) throw new Error("it has over 10,000 logs; pass the directory of one job");
  return { files: files.sort(), skipped: [...found.skipped, ...earlier].sort() };
}

/** The file itself, or the logs of the last attempt in a directory. @throws RingRiftError */
export async function findLogs(path: string): Promise<LogSelection> {
  try {
    const isDirectory = path !== "-" && (await stat(path)).isDirectory();
    return isDirectory ? await readDirectory(path) : { files: [path], skipped: [] };
  } catch (cause) {
    throw unreadableLog((cause as NodeJS.ErrnoException).path ?? path, cause);
  }
}
