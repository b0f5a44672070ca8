import { homedir } from "node:os";
import { join } from "node:path";
import { loadConfig } from "@ringrift/config";

/** The files and directories that `up` manages. */
export interface InstallPaths {
  /** The commands are in `bin` below it. */
  readonly prefix: string;
  readonly installDir: string;
  readonly configDirectory: string;
  readonly settings: string;
  readonly keys: string;
  readonly apiToken: string;
  readonly ca: string;
  readonly caKey: string;
  readonly data: string;
  /** An environment file with the server's node ID. Its data is stored under that ID, which must survive a hostname change. */
  readonly serverName: string;
  /** The files that a server publishes for other hosts. */
  readonly downloads: string;
}

export const systemPaths: InstallPaths = {
  ...pathsIn("/usr/local", "/etc/ringrift", "/var/lib/ringrift"),
  // SELinux labels executables below `lib` as libraries, and denies such a service the executable memory that Node needs.
  installDir: "/usr/local/libexec/ringrift",
};

/** 0.4.0 leaves a symlink to the installation here, which is removed along with it. */
export const legacyInstallDir = "/usr/local/lib/ringrift";

/** The paths of a foreground installation without root. */
export function userPaths(): InstallPaths {
  const { dataDir } = loadConfig("cli", { env: {} });
  return pathsIn(join(homedir(), ".local"), join(homedir(), ".config/ringrift"), dataDir);
}

export function isRoot(): boolean {
  return process.getuid?.() === 0;
}

export function pathsIn(prefix: string, configDirectory: string, data: string): InstallPaths {
  return {
    prefix,
    installDir: join(prefix, "lib/ringrift"),
    configDirectory,
    settings: join(configDirectory, "ringrift.yaml"),
    keys: join(configDirectory, "mesh.keys"),
    apiToken: join(configDirectory, "api.token"),
    ca: join(configDirectory, "tls-ca.pem"),
    caKey: join(configDirectory, "tls-ca-key.pem"),
    data,
    serverName: join(data, "server-name"),
    downloads: join(data, "downloads"),
  };
}
