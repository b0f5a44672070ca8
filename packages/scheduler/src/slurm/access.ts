import { userInfo } from "node:os";
import type { SchedulerAccess } from "@ringrift/protocol";
import { errorText, shellWord } from "@ringrift/protocol/internal";
import { failedWith, runSlurm, type SlurmCall } from "./commands.ts";

/** The errors on a host without Slurm's commands, or with neither slurm.conf nor the address of a server that has one. */
export const notConfigured: RegExp = /dns_srv|configuration source|env: .*(?:scontrol|squeue).*No such file/i;

interface User {
  readonly uid: number;
  readonly username: string;
}

/** Root, SlurmUser and administrators may drain nodes. Operators may not. */
export async function slurmAccess(
  call: SlurmCall,
  user: User = currentUser(),
): Promise<SchedulerAccess | null> {
  try {
    const config = await runSlurm(call, "scontrol", "show", "config");
    const { uid, username } = user;
    const owner = slurmUser(config);
    if (uid === 0 || uid === owner.uid) return access(null, null);
    const denial = `User ${username} is not authorized to drain nodes in Slurm.`;
    if (!hasAccounting(config))
      return access(
        denial,
        `Run the server as ${owner.username}: without accounting, Slurm has no administrators.`,
      );
    const level = await adminLevel(call, username);
    const command =
      level === ""
        ? `add user ${shellWord(username)} account=root`
        : `modify user ${shellWord(username)} set`;
    if (!level.includes("Administrator"))
      return access(
        denial,
        `Make the user a Slurm administrator: sacctmgr ${command} adminlevel=Administrator`,
      );
    if (await matchesControllerUid(call, user)) return access(null, null);
    return access(
      `${denial} The user's UID, ${uid}, does not match on the slurmctld host.`,
      `Assign UID ${uid} to user ${username} on that host, then restart slurmctld.`,
    );
  } catch (error) {
    if (failedWith(error, notConfigured)) return null;
    return access(errorText(error), "Run `sinfo` on the server for details.");
  }
}

function slurmUser(config: string): User {
  const [, username = "root", uid = "0"] = /^SlurmUser\s*=\s*(\S+)\((\d+)\)/m.exec(config) ?? [];
  return { username, uid: Number(uid) };
}

function hasAccounting(config: string): boolean {
  return /^AccountingStorageType\s*=.*slurmdbd/m.test(config);
}

async function adminLevel(call: SlurmCall, username: string): Promise<string> {
  const args = ["--noheader", "--parsable2", "show", "user", username, "format=AdminLevel"];
  return (await runSlurm(call, "sacctmgr", ...args)).trim();
}

/** A request carries a UID, and slurmctld assigns roles by the UID that the name has on its own host. */
async function matchesControllerUid(call: SlurmCall, { uid, username }: User): Promise<boolean> {
  const args = ["show", "assoc_mgr", `users=${username}`, "flags=users"];
  const users = await runSlurm(call, "scontrol", ...args).catch(() => "");
  const found = [...users.matchAll(/\bUserName=([^\s(]+)\((\d+)\)/g)].find(([, name]) => name === username);
  return found === undefined || Number(found[2]) === uid;
}

function currentUser(): User {
  try {
    return userInfo();
  } catch {
    // In a container, a UID need not have an account.
    const uid = process.getuid?.() ?? 0;
    return { uid, username: String(uid) };
  }
}

function access(problem: string | null, nextStep: string | null): SchedulerAccess {
  return { scheduler: "slurm", problem, nextStep };
}
