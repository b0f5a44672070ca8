import { copyFileSync, mkdirSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { replaceFileSync } from "@ringrift/files";
import { RingRiftError } from "@ringrift/protocol";
import { type Changes, fileExists, textOf } from "../host/changes.ts";
import { run, tryToRun } from "../host/run-command.ts";
import {
  archiveName,
  buildOf,
  checksum,
  installScript,
  nodeLicence,
  type Processor,
  processors,
  tarArguments,
  valueIn,
  versionOf,
} from "./archive.ts";

export type Archives = Partial<Record<Processor, string>>;

/** The files of `--archive`, by processor. @throws RingRiftError for one that is not of this build */
export function givenArchives(files: readonly string[], program: string): Archives {
  const archives: Archives = {};
  for (const file of files) {
    const processor = processors.find((each) => file.endsWith(`-linux-${each}.tar.gz`));
    const build = tryToRun("tar", "-xzOf", file, "--force-local", "--occurrence", "ringrift/dist/build-id");
    if (processor === undefined || build !== buildOf(program))
      throw new RingRiftError(
        build === null || processor === undefined
          ? `${file} is unreadable or is not a RingRift archive.`
          : `${file} does not match this build of RingRift ${versionOf(program)}.`,
        {
          code: "ARCHIVE_NOT_OURS",
          nextStep: `Use the ${archiveName(program, "…")} from the same build.`,
        },
      );
    archives[processor] = file;
  }
  return archives;
}

/**
 * Fills the folder from which a server hands out its own build: with what is there, what is given, and what it can pack of itself.
 *
 * @returns `install.sh`; null without any archive
 */
export function fillDownloads(
  {
    folder,
    program,
    given,
    server,
    ca,
  }: {
    readonly folder: string;
    readonly program: string;
    readonly given: Archives;
    readonly server: string;
    readonly ca: string | null;
  },
  changes: Changes,
): string | null {
  const script = join(folder, "install.sh");
  const old = textOf(script) ?? "";
  const sums: Archives = {};
  for (const processor of processors) {
    const path = join(folder, archiveName(program, processor));
    const kept = fileExists(path) ? keptSum(old, program, processor, given) : "";
    const write = kept === "" ? writerOf(program, processor, given) : null;
    if (kept !== "") sums[processor] = kept;
    if (write === null) continue;
    sums[processor] = "not known yet";
    changes.make(`publish the ${processor} archive for other hosts`, () => {
      mkdirSync(folder, { recursive: true });
      replaceFileSync(path, write, { mode: 0o644 });
      sums[processor] = checksum(path);
    });
  }
  const names = Object.keys(sums).map((processor) => archiveName(program, processor));
  removeOthers(folder, [...names, names.length > 0 && "install.sh", ca !== null && "ca.pem"], changes);
  if (ca !== null)
    changes.write(join(folder, "ca.pem"), ca, 0o644, "publish the CA certificate for other hosts");
  if (names.length === 0) return null;
  const text = installScript(program, sums, server, ca);
  changes.write(script, text, 0o644, "publish install.sh for other hosts");
  return text;
}

function removeOthers(folder: string, kept: readonly (string | false)[], changes: Changes): void {
  const stale = (fileExists(folder) ? readdirSync(folder) : []).filter((name) => !kept.includes(name));
  changes.remove(...stale.map((name) => join(folder, name)));
}

/** The checksum of the archive on offer; empty if it must be replaced. A given archive of the same build may bundle another Node. */
function keptSum(script: string, program: string, processor: Processor, given: Archives): string {
  const [sum, file] = [valueIn(script, `sum_${processor}`), given[processor]];
  return valueIn(script, "build") === buildOf(program) && (file === undefined || checksum(file) === sum)
    ? sum
    : "";
}

function writerOf(program: string, processor: Processor, given: Archives): ((file: string) => void) | null {
  const source = given[processor];
  if (source !== undefined) return (file) => copyFileSync(source, file);
  if (processor !== process.arch || !fileExists(join(program, nodeLicence))) return null;
  return (file) => run("tar", ...tarArguments(program, file));
}
