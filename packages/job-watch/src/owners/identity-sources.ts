import { join } from "node:path";
import { createProgramRunner, followLinks, readKernelFile } from "@ringrift/probe-kit/internal";
import { readSlurmIdentity, type SlurmIdentity } from "@ringrift/scheduler/internal/job-ends";
import { createLookup, type Lookup } from "./cached-lookup.ts";
import { parseUserNames } from "./process-owner.ts";

/** Sources of identity that a job cannot influence. */
export interface IdentitySources {
  /** By UID. Null if the name is unknown. */
  readonly userName: Lookup<string | null>;
  /** By job ID. */
  readonly slurmJob: Lookup<SlurmIdentity>;
}

const { signal } = new AbortController();
const nowSeconds = (): number => performance.now() / 1000;
const getent = createProgramRunner({ program: "getent", processName: null, timeoutMs: 5000, nowSeconds });

/** Uses NSS, which also knows the users of LDAP and SSSD. */
async function readUserName(uid: string): Promise<string | null> {
  const run = await getent(["passwd", uid], signal).catch(() => null);
  return run?.kind === "exited" ? (parseUserNames(run.stdout).get(uid) ?? null) : null;
}

/** Shared by all readers of an agent, so that they agree and send each query once. */
export const hostSources: IdentitySources = {
  userName: createLookup({ read: readUserName, maxAgeSeconds: (name) => (name ? 3600 : 120), nowSeconds }),
  slurmJob: createLookup({
    read: (id) => readSlurmIdentity(process.env, id),
    maxAgeSeconds: (job) => (job === "no_slurm" ? 600 : 30),
    nowSeconds,
  }),
};

/** The name of a UID by the host's own list of users, or else by NSS. */
export async function hostUserName(hostRoot: string, uid: number): Promise<string | null> {
  const list = await readKernelFile(followLinks(hostRoot, join(hostRoot, "etc/passwd")), signal).catch(
    () => null,
  );
  return parseUserNames(list ?? "").get(String(uid)) ?? (await hostSources.userName(String(uid))) ?? null;
}

/** For a procfs that is mounted from another system. Its users are unknown here, but Slurm knows its jobs. */
export const containerSources: IdentitySources = { ...hostSources, userName: async () => null };
