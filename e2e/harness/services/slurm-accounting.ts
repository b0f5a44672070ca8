import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../cluster/cluster.ts";
import { type Program, waitFor } from "../cluster/program.ts";
import { installSlurmdbd, type SlurmVersion } from "./slurm-installation.ts";

/** The lines of slurm.conf for a Slurm that has roles. */
export function accountingSettings(
  mungeSocket: string,
  port: number,
): Readonly<Record<string, string | number>> {
  return {
    SlurmUser: "slurm",
    AccountingStorageType: "accounting_storage/slurmdbd",
    AccountingStorageHost: "127.0.0.1",
    AccountingStoragePort: port,
    AccountingStoragePass: mungeSocket,
  };
}

/** Starts MariaDB and slurmdbd, and gives the folder of slurmctld to its user. */
export async function startAccounting(
  folder: string,
  version: SlurmVersion,
  slurm: Readonly<Record<string, string | number>>,
  run: (command: string, ...args: string[]) => Program,
): Promise<void> {
  const at = (name: string): string => join(folder, name);
  const installation = installSlurmdbd(version, folder);
  const settings = {
    ...installation.settings,
    AuthInfo: slurm.AuthInfo,
    DbdHost: "localhost",
    DbdPort: slurm.AccountingStoragePort,
    PidFile: at("state/slurmdbd.pid"),
    SlurmUser: "slurm",
    StorageType: "accounting_storage/mysql",
    StorageHost: "127.0.0.1",
    StoragePort: await freePort(),
    StorageUser: "root",
  };
  const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
  writeFileSync(at("slurmdbd.conf"), lines.join(""), { mode: 0o600 });
  execFileSync("chown", ["slurm:", at("slurmdbd.conf"), at("state")]);
  // Other tests wait for the same disk.
  const light = ["--innodb-flush-log-at-trx-commit=0", "--innodb-log-file-size=8M", "--debug-no-sync"];
  const database = ["--no-defaults", "--user=root", `--datadir=${at("database")}`, ...light];
  await run("mariadb-install-db", ...database, "--skip-test-db").exited;
  const address = [
    "--bind-address=127.0.0.1",
    `--port=${settings.StoragePort}`,
    `--socket=${at("database.sock")}`,
  ];
  const mariadb = run("mariadbd", ...database, ...address, "--skip-grant-tables");
  await waitFor("MariaDB", async () => /ready for connections/.exec(mariadb.output()), mariadb.output);
  const slurmdbd = run(installation.command, "-D");
  await waitFor(
    "slurmdbd",
    async () => ((await run("sacctmgr", "show", "cluster").exited) === 0 ? true : null),
    slurmdbd.output,
  );
}
