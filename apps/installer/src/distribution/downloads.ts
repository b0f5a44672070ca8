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
  nodeLicense,
  type Processor,
  processors,
  tarArguments,
  valueIn,
  versionOf,
} from "./archive.ts";

export type Archives = Partial<Record<Processor, string>>;

/** The files of `--archive`, by processor. @throws RingRiftError if one belongs to another build */
export function givenArchives(files: readonly string[], installDir: string): Archives {
  const archives: Archives = {};
  for (const file of files) {
    const processor = processors.find((each) => file.endsWith(`-linux-${each}.tar.gz`));
    const build = tryToRun("tar", "-xzOf", file, "--force-local", "--occurrence", "ringrift/dist/build-id");
    if (processor === undefined || build !== buildOf(installDir))
      throw new RingRiftError(
        build === null || processor === undefined
          ? `${file} is unreadable or is not a RingRift archive.`
          : `${file} does not match this build of RingRift ${versionOf(installDir)}.`,
        {
          code: "ARCHIVE_NOT_OURS",
          nextStep: `Use the ${archiveName(installDir, "…")} from the same build.`,
        },
      );
    archives[processor] = file;
  }
  return archives;
}

/**
 * Publishes this server's build for other hosts. It keeps current archives, copies the specified ones, and packs its own
 * installation if it can.
 *
 * @returns `install.sh`; null without any archive
 */
export function publishDownloads(
  {
    directory,
    installDir,
    given,
    server,
    ca,
  }: {
    readonly directory: string;
    readonly installDir: string;
    readonly given: Archives;
    readonly server: string;
    readonly ca: string | null;
  },
  changes: Changes,
): string | null {
  const script = join(directory, "install.sh");
  const old = textOf(script) ?? "";
  const sums: Archives = {};
  for (const processor of processors) {
    const path = join(directory, archiveName(installDir, processor));
    const kept = fileExists(path) ? keptSum(old, installDir, processor, given) : "";
    const write = kept === "" ? writerOf(installDir, processor, given) : null;
    if (kept !== "") sums[processor] = kept;
    if (write === null) continue;
    sums[processor] = "not known yet";
    changes.make(`publish the ${processor} archive for other hosts`, () => {
      mkdirSync(directory, { recursive: true });
      replaceFileSync(path, write, { mode: 0o644 });
      sums[processor] = checksum(path);
    });
  }
  const names = Object.keys(sums).map((processor) => archiveName(installDir, processor));
  removeOthers(directory, [...names, names.length > 0 && "install.sh", ca !== null && "ca.pem"], changes);
  if (ca !== null)
    changes.write(join(directory, "ca.pem"), ca, 0o644, "publish the CA certificate for other hosts");
  if (names.length === 0) return null;
  const text = installScript(installDir, sums, server, ca);
  changes.write(script, text, 0o644, "publish install.sh for other hosts");
  return text;
}

function removeOthers(directory: string, kept: readonly (string | false)[], changes: Changes): void {
  const stale = (fileExists(directory) ? readdirSync(directory) : []).filter((name) => !kept.includes(name));
  changes.remove(...stale.map((name) => join(directory, name)));
}

/**
 * The checksum of the published archive; empty if it must be replaced. A specified archive of the same build may bundle
 * another Node.js.
 */
function keptSum(script: string, installDir: string, processor: Processor, given: Archives): string {
  const [sum, file] = [valueIn(script, `sum_${processor}`), given[processor]];
  return valueIn(script, "build") === buildOf(installDir) && (file === undefined || checksum(file) === sum)
    ? sum
    : "";
}

function writerOf(
  installDir: string,
  processor: Processor,
  given: Archives,
): ((file: string) => void) | null {
  const source = given[processor];
  if (source !== undefined) return (file) => copyFileSync(source, file);
  if (processor !== process.arch || !fileExists(join(installDir, nodeLicense))) return null;
  return (file) => run("tar", ...tarArguments(installDir, file));
}
