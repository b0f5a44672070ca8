import { readdirSync, readFileSync, type Stats, statSync } from "node:fs";
import { join } from "node:path";
import { hostProbe, type Probe } from "@ringrift/probe-kit";
import { type Judgement, reading, withWholeText } from "@ringrift/probe-kit/internal";
import { createFault } from "@ringrift/protocol";
import { advise, type CatalogedReading, errorText } from "@ringrift/protocol/internal";
import { isLeftoverFile } from "./leftover-file.ts";
import { joinFamilies, parseTextfile, type TextFamily } from "./textfile-parse.ts";

/** Metric files of a folder: the check that watches over them, and what they say. */
export interface Textfiles {
  readonly probe: Probe;
  /** Of the last run: every series of every file that is fresh and whole. */
  families(): readonly TextFamily[];
}

/** What one file brought. */
interface FileReading {
  readonly file: string;
  readonly ageSeconds: number;
  readonly families: readonly TextFamily[];
  readonly problem: string | null;
}

export const textfileReadings: readonly CatalogedReading[] = [
  reading("textfile_age_seconds", "age of a metric file", "file"),
  reading("textfile_series", "number of series in a metric file", "file"),
];

const maxFiles = 64;
const maxFileBytes = 512 * 1024;
const maxSeries = 5000;
const staleSeconds = 3600;

/** Judges all files together; a stale or broken one brings no series, so that an old value never looks new. */
function judgeTextfiles(readings: readonly FileReading[], skipped: number): Judgement {
  const measures = readings.flatMap(({ file, ageSeconds, families }) => [
    { name: "textfile_age_seconds", labels: { file }, value: ageSeconds },
    { name: "textfile_series", labels: { file }, value: seriesOf(families) },
  ]);
  const details = {
    files: readings.map(({ file, ageSeconds, problem }) => ({ file, ageSeconds, problem })),
    skipped,
  };
  const faults = readings.flatMap(({ file, problem }) => {
    if (problem === null) return [];
    const summary = `Metric file ${file} ${problem}`;
    return [withWholeText(createFault("metric_file_stale", `file:${file}`, summary), summary)];
  });
  if (skipped > 0) {
    const remedy = [advise.task(`Use at most ${maxFiles} files and ${maxSeries} series.`)];
    const summary = `${skipped} metric files or series were skipped: limit exceeded`;
    faults.push(createFault("metric_file_stale", "node", summary, { remedy }));
  }
  const reason =
    readings.length === 1 ? "1 metric file is up to date" : `${readings.length} metric files are up to date`;
  return { faults, reason, details, measures };
}

function seriesOf(families: readonly TextFamily[]): number {
  return families.reduce((sum, { samples }) => sum + samples.length, 0);
}

/** The version of a file that was last seen, and when it was written on the agent's clock. */
interface LastWrite {
  readonly mtimeMs: number;
  readonly size: number;
  readonly at: number;
}

/** A file's own times count only when it is first seen or backdated: they may be in the future, or come from a server's skewed clock. */
function lastWrite(
  { mtimeMs, ctimeMs, size }: Stats,
  before: LastWrite | undefined,
  nowSeconds: number,
): LastWrite {
  if (before?.size === size && before.mtimeMs === mtimeMs) return before;
  if (before !== undefined && (size !== before.size || mtimeMs > before.mtimeMs))
    return { mtimeMs, size, at: nowSeconds };
  const isFuture = mtimeMs / 1000 > nowSeconds;
  return { mtimeMs, size, at: isFuture ? Math.min(ctimeMs / 1000, nowSeconds) : mtimeMs / 1000 };
}

function readFile(
  folder: string,
  file: string,
  writes: Map<string, LastWrite>,
  nowSeconds: number,
): FileReading {
  const bad = (ageSeconds: number, problem: string): FileReading => ({
    file,
    ageSeconds,
    families: [],
    problem,
  });
  try {
    const path = join(folder, file);
    const stats = statSync(path);
    const write = lastWrite(stats, writes.get(file), nowSeconds);
    writes.set(file, write);
    const ageSeconds = Math.max(0, nowSeconds - write.at);
    if (stats.size > maxFileBytes) return bad(ageSeconds, `is larger than ${maxFileBytes} bytes`);
    if (ageSeconds > staleSeconds) return bad(ageSeconds, `is ${Math.round(ageSeconds / 60)} minutes old`);
    const read = parseTextfile(readFileSync(path, "utf8"));
    if (!read.ok) return bad(ageSeconds, `line ${read.line} ${read.problem}`);
    return { file, ageSeconds, families: read.families, problem: null };
  } catch (error) {
    return bad(0, `is unreadable: ${errorText(error)}`);
  }
}

export function createTextfiles(folder: string, nowSeconds: () => number): Textfiles {
  let current: readonly TextFamily[] = [];
  const writes = new Map<string, LastWrite>();
  const probe = hostProbe(
    {
      name: "textfiles",
      title: "Metric files",
      reads: `${folder}: all *.prom files, in Prometheus text format`,
      intervalSeconds: 15,
      timeoutSeconds: 5,
      cost: "reading and parsing the files",
      async check() {
        current = [];
        const all = readdirSync(folder)
          .filter((file) => file.endsWith(".prom") && !isLeftoverFile(file))
          .sort();
        const files = all.slice(0, maxFiles);
        for (const file of writes.keys()) if (!files.includes(file)) writes.delete(file);
        const readings = files.map((file) => readFile(folder, file, writes, nowSeconds()));
        const families = joinFamilies(readings.flatMap(({ families }) => families));
        let left = maxSeries;
        current = families.map((family) => {
          const samples = family.samples.slice(0, left);
          left -= samples.length;
          return { ...family, samples };
        });
        const skipped = Math.max(0, all.length - maxFiles) + Math.max(0, seriesOf(families) - maxSeries);
        return { judgement: judgeTextfiles(readings, skipped) };
      },
    },
    nowSeconds,
  );
  return { probe, families: () => current };
}
