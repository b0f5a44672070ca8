import { readFileSync, statSync } from "node:fs";
import { mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { replaceFile } from "@ringrift/files";
import { systemDataDir } from "./settings.ts";

const services = ["health-server", "node-agent"] as const;

type Service = (typeof services)[number];
type Servers = readonly { readonly voter: string; readonly url: string }[];

interface ServerSettings {
  readonly dataDir: string;
  readonly servers: readonly string[];
}

/** The servers as the setting `servers` names them. An id that is made of an address is left out. */
export function serverEntries(servers: Servers): readonly string[] {
  return servers.map(({ voter, url }) => (/^[\w.-]+$/.test(voter) ? `${voter}=${url}` : url));
}

/**
 * Gives the function that leaves the present list of servers where the commands of all users of
 * this host find it. The other data of a service are its own. Nothing is written while the settings
 * are right.
 *
 * The file is `learnt-servers.json`, and all users may read it.
 */
export function learntServersWriter(
  { program, dataDir, servers: given }: ServerSettings & { readonly program: Service },
  onError: (error: unknown) => void,
): (servers: Servers) => Promise<void> {
  const path = pathOf(dataDir, program);
  let writing = Promise.resolve();
  const write = async (servers: readonly string[]): Promise<void> => {
    if (isSame(servers, read(path, given)?.servers ?? given)) return;
    await mkdir(dirname(path), { recursive: true });
    // Several agents on one host share this file.
    await replaceFile(path, `${JSON.stringify({ given, servers })}\n`, {
      mode: 0o644,
      temporarySuffix: `.${process.pid}`,
    });
  };
  return (servers) => {
    writing = writing.then(() => write(serverEntries(servers))).catch(onError);
    return writing;
  };
}

/**
 * The servers of the cluster, as a service of this host with these settings has learnt them. Those
 * of the settings where none has learnt others.
 */
export function learntServers({ dataDir, servers }: ServerSettings): readonly string[] {
  const found = [...new Set([dataDir, systemDataDir])]
    .flatMap((folder) => services.flatMap((service) => read(pathOf(folder, service), servers) ?? []))
    .toSorted((one, other) => other.writtenAtMs - one.writtenAtMs);
  return found[0]?.servers ?? servers;
}

function pathOf(dataDir: string, service: Service): string {
  return join(dataDir, service, "learnt-servers.json");
}

/** Null also for the list of a service with other settings: it may be that of another cluster. */
function read(
  path: string,
  given: readonly string[],
): { readonly servers: readonly string[]; readonly writtenAtMs: number } | null {
  try {
    const saved = JSON.parse(readFileSync(path, "utf8"));
    const isGood = isSame(saved.given, given) && saved.servers.length > 0 && saved.servers.every(isEntry);
    return isGood ? { servers: saved.servers, writtenAtMs: statSync(path).mtimeMs } : null;
  } catch {
    return null;
  }
}

function isEntry(entry: string): boolean {
  const url = entry.replace(/^[\w.-]+=/, "");
  return /^wss?:\/\//.test(url) && URL.canParse(url);
}

function isSame(one: readonly string[], other: readonly string[]): boolean {
  return one.toSorted().join() === other.toSorted().join();
}
