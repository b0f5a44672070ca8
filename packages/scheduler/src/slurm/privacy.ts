import { runSlurm, type SlurmCall } from "./commands.ts";

/**
 * Whether `PrivateData=jobs` hides the jobs of other users. Root, SlurmUser, operators and administrators see them.
 *
 * @throws SchedulerError
 */
export async function areJobsHidden(
  call: SlurmCall,
  uid: number = process.getuid?.() ?? 0,
): Promise<boolean> {
  if (uid === 0) return false;
  const config = await runSlurm(call, "scontrol", "show", "config");
  if (!/^PrivateData\s*=.*\bjobs\b/m.test(config)) return false;
  if (Number(/^SlurmUser\s*=.*\((\d+)\)/m.exec(config)?.[1]) === uid) return false;
  if (!/^AccountingStorageType\s*=.*slurmdbd/m.test(config)) return true;
  const users = await runSlurm(call, "scontrol", "show", "assoc_mgr", "flags=users");
  return !new RegExp(`^UserName=\\S+\\(${uid}\\) .* AdminLevel=(?:Operator|Administrator)\\s*$`, "m").test(
    users,
  );
}
