import { homedir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@ringrift/config";

/** Where `up` puts things. */
export interface Places {
  /** The commands are in `bin` below it. */
  readonly prefix: string;
  readonly program: string;
  readonly settingsFolder: string;
  readonly settings: string;
  readonly keys: string;
  readonly apiToken: string;
  readonly ca: string;
  readonly caKey: string;
  readonly data: string;
  /** Holds the name of the server as a variable. Its data go by that name, so it must outlive the name of the host. */
  readonly serverName: string;
  /** What a server hands out. */
  readonly downloads: string;
}

export const systemPlaces: Places = {
  ...placesIn("/usr/local", "/etc/ringrift", "/var/lib/ringrift"),
  // SELinux labels executables below `lib` as libraries, and denies such a service the executable memory that Node needs.
  program: "/usr/local/libexec/ringrift",
};

/** Where earlier versions installed. Now a symlink, for `install.sh`, running processes and users' configuration. */
export const legacyProgram = "/usr/local/lib/ringrift";

/** Those of somebody who runs it in the foreground, without root. */
export function userPlaces(): Places {
  const { dataDir } = loadConfig("cli", { env: {} });
  return placesIn(join(homedir(), ".local"), join(homedir(), ".config/ringrift"), dataDir);
}

export function isRoot(): boolean {
  return process.getuid?.() === 0;
}

export function placesIn(prefix: string, settingsFolder: string, data: string): Places {
  return {
    prefix,
    program: join(prefix, "lib/ringrift"),
    settingsFolder,
    settings: join(settingsFolder, "ringrift.yaml"),
    keys: join(settingsFolder, "mesh.keys"),
    apiToken: join(settingsFolder, "api.token"),
    ca: join(settingsFolder, "tls-ca.pem"),
    caKey: join(settingsFolder, "tls-ca-key.pem"),
    data,
    serverName: join(data, "server-name"),
    downloads: join(data, "downloads"),
  };
}
