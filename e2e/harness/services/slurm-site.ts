import { waitFor } from "../cluster/program.ts";
import type { Slurm } from "./slurm.ts";
import type { SlurmVersion } from "./slurm-installation.ts";

// Every Debian system has these users, and none of them is privileged.
/** Has `AdminLevel=Administrator`. */
export const administrator = "nobody";
export const jobOwners: readonly string[] = ["daemon", "bin", "sys", "games", "lp"];
export const competitor = "man";
/** Jobs with this QOS have a higher priority than all others. */
export const urgentQos = "urgent";

/** Lines of slurm.conf for a site with `hasAccounting`. Slurm exempts only root and SlurmUser from the rate limit. */
export function siteSettings(version: SlurmVersion): Readonly<Record<string, string | number>> {
  return {
    AccountingStorageEnforce: "associations,qos",
    PriorityType: "priority/multifactor",
    PriorityWeightQOS: 10_000,
    ...(version === "22.05" ? {} : { SlurmctldParameters: "rl_enable" }),
  };
}

/** Adds the users and the QOS to slurmdbd, and waits until slurmctld knows them. */
export async function addSiteUsers(slurm: Slurm): Promise<void> {
  let output = "";
  for (const entity of [
    `qos ${urgentQos} priority=100`,
    `account research qos=normal,${urgentQos} defaultqos=normal`,
    `user ${[...jobOwners, competitor].join()} account=research`,
    `user ${administrator} account=root adminlevel=Administrator`,
  ])
    output += await slurm.ask("sacctmgr", "--immediate", "add", ...entity.split(" "));
  await waitFor(
    "the administrator in slurmctld",
    async () =>
      /AdminLevel=Administrator/.exec(
        await slurm.ask("scontrol", "show", "assoc_mgr", "flags=users", `users=${administrator}`),
      ),
    () => output,
  );
}
