import { userInfo } from "node:os";
import { errorText, type SchedulerAccess } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";

type RunSlurm = (command: string, ...args: string[]) => Promise<string>;

/** The errors on a host without scontrol, or with neither slurm.conf nor the address of a server that has one. */
export const notSetUp: RegExp = /dns_srv|configuration source|env: .*scontrol.*No such file/i;

/** Root, Slurm's own user and its administrators may drain nodes. Its operators may not. */
export async function slurmAccess(
  run: RunSlurm,
  user: () => { readonly uid: number; readonly username: string } = ownUser,
): Promise<SchedulerAccess | null> {
  try {
    const settings = await run("scontrol", "show", "config");
    const [, owner = "root", ownerId] = /^SlurmUser\s*=\s*(\S+)\((\d+)\)/m.exec(settings) ?? [];
    const { uid, username } = user();
    if (uid === 0 || Number(ownerId) === uid) return access(null, null);
    const mayNot = `User ${username} is not authorized to drain nodes in Slurm.`;
    if (!/^AccountingStorageType\s*=.*slurmdbd/m.test(settings))
      return access(mayNot, `Run the server as ${owner}: without accounting, Slurm has no administrators.`);
    const question = ["--noheader", "--parsable2", "show", "user", username, "format=AdminLevel"];
    const level = (await run("sacctmgr", ...question)).trim();
    const command =
      level === ""
        ? `add user ${shellWord(username)} account=root`
        : `modify user ${shellWord(username)} set`;
    if (!level.includes("Administrator"))
      return access(
        mayNot,
        `Make the user a Slurm administrator: sacctmgr ${command} adminlevel=Administrator`,
      );
    const there = await numberAtController(run, username);
    if (there === null || there === uid) return access(null, null);
    return access(
      `${mayNot} The user's UID, ${uid}, does not match on the slurmctld host.`,
      `Assign UID ${uid} to user ${username} on that host, then restart slurmctld.`,
    );
  } catch (error) {
    if (notSetUp.test(errorText(error))) return null;
    return access(errorText(error), "Run `sinfo` on the server for details.");
  }
}

/** A request brings the number of its user, and slurmctld finds the role by the number that the name has on its own host. */
async function numberAtController(run: RunSlurm, username: string): Promise<number | null> {
  const known = await run("scontrol", "show", "assoc_mgr", `users=${username}`, "flags=users").catch(
    () => "",
  );
  const number = [...known.matchAll(/\bUserName=([^\s(]+)\((\d+)\)/g)].find(
    ([, name]) => name === username,
  )?.[2];
  return number === undefined ? null : Number(number);
}

function ownUser(): { readonly uid: number; readonly username: string } {
  try {
    return userInfo();
  } catch {
    // In a container, a user may have a number and no account.
    const uid = process.getuid?.() ?? 0;
    return { uid, username: String(uid) };
  }
}

function access(problem: string | null, nextStep: string | null): SchedulerAccess {
  return { scheduler: "slurm", problem, nextStep };
}
