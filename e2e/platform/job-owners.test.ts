import { chmodSync, copyFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { type MailServer, startMailServer } from "@ringrift/notify/test-kit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { waitFor } from "../harness/cluster/program.ts";
import { type FailureCluster, startFailureCluster } from "../harness/training/failure-cluster.ts";

let cluster: FailureCluster;
let smtp: MailServer;
let work: string;

/** Without the quoted-printable encoding. */
const mailsTo = (user: string): string[] =>
  smtp.mails
    .filter((mail) => mail.includes(`To: ${user}@example.org`))
    .map((mail) => mail.replaceAll("=\r\n", ""));
const mailTo = (user: string, index: number): Promise<string> =>
  waitFor(
    `mail ${index} to ${user}`,
    async () => mailsTo(user)[index] ?? null,
    () => smtp.mails.join("\n"),
    400_000,
  );

/** Each job claims to belong to another user. */
async function submit(user: string, failure: string, ...options: string[]): Promise<string> {
  const script = `env RINGRIFT_RUNS=../runs USER=victim LOGNAME=victim SLURM_JOB_USER=victim /usr/bin/python3 owned.py ${failure}`;
  const sbatch = [
    "sbatch",
    "--parsable",
    "--gres=gpu:1",
    `--job-name=${failure}`,
    `--chdir=${work}`,
    ...options,
  ];
  return (await cluster.slurm.ask("runuser", "-u", user, "--", ...sbatch, `--wrap=${script}`)).trim();
}

beforeAll(async () => {
  [cluster, smtp] = await Promise.all([startFailureCluster(), startMailServer()]);
  work = join(cluster.directory, "work");
  chmodSync(cluster.directory, 0o755);
  chmodSync(work, 0o777);
  for (const file of ["../harness/training/owned.py", "../../clients/python/ringrift.py"])
    copyFileSync(new URL(file, import.meta.url), join(work, basename(file)));
  const target = `smtp://127.0.0.1:${smtp.port}?from=ringrift@example.org&to=`;
  expect(await cluster.ringrift("notify", "add", "owner-email", `${target}{user}@example.org`)).toContain(
    "saved",
  );
  await cluster.ringrift("notify", "add", "email", `${target}ops@example.org`, "--severity", "critical");
}, 300_000);

afterAll(async () => {
  smtp.close();
  await cluster.slurm.ask("scancel", "--partition=main");
  await cluster.stop();
});

it("sends each user only the diagnosis of their own jobs", { timeout: 900_000 }, async () => {
  // These accounts exist on every Debian host.
  const hung = await submit("daemon", "hang");
  const failed = await submit("games", "oom");
  await submit("bin", "none");
  const array = await submit("nobody", "bug", "--array=1-8");

  expect(await mailTo("daemon", 0)).toContain(`scontrol requeue ${hung}`);
  writeFileSync(join(work, "time-out"), "");
  expect(await mailTo("daemon", 1)).toMatch(new RegExp(`FAILED .*job ${hung} failed.*(stuck|stalled)`));
  expect(await mailTo("games", 0)).toMatch(
    new RegExp(`job ${failed} failed.*CUDA out of memory.*Verdict: job.*Reduce the batch size`, "s"),
  );
  expect(await mailTo("nobody", 0)).toMatch(new RegExp(`job array ${array}: 8 tasks failed.*KeyError`, "s"));
  const ofJobs = (): string[] => mailsTo("ops").filter((mail) => mail.includes("User: "));
  const closing = await waitFor(
    "the closing notification",
    async () => ofJobs()[1] ?? null,
    undefined,
    300_000,
  );
  console.log(smtp.mails.join("\n\n"), await cluster.ringrift("notify"));

  expect(closing).toMatch(/FAILED .*The job failed\. Verdict: .*User: daemon/s);
  expect(ofJobs()).toHaveLength(2);
  expect(mailsTo("ops").join()).not.toMatch(/KeyError|CUDA out of memory/);
  expect(mailsTo("daemon").join()).not.toMatch(/KeyError|out of memory|--stacks|py-spy/);
  expect(mailsTo("games").join()).not.toMatch(/KeyError|stuck/);
  const recipients = smtp.commands.flatMap((command) => /^RCPT TO:<(?!ops)(.*)@/.exec(command)?.[1] ?? []);
  expect(recipients.sort()).toEqual(["daemon", "daemon", "games", "nobody"]);
});
