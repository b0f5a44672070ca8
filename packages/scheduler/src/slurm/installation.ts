import { spawnSync } from "node:child_process";
import { slurmPath } from "@ringrift/protocol/internal";
import { failedWith, runSlurm } from "./commands.ts";

/** The search runs in a subshell, so that the shell can be killed even if the search cannot. */
const script = '(for path; do [ -e "$path/scontrol" ] && exit 0; done; exit 1) & wait $!';
const timeoutMs = 3000;

const searchArgs = (env: NodeJS.ProcessEnv): string[] => [
  "-c",
  script,
  "sh",
  ...slurmPath(env.PATH).split(":"),
];

/** Also true if a searched directory hangs, because Slurm may be in it. */
export function hasSlurm(env: NodeJS.ProcessEnv): Promise<boolean> {
  return runSlurm({ env, timeoutMs }, "/bin/sh", ...searchArgs(env)).then(
    () => true,
    (error: unknown) => !failedWith(error, /./),
  );
}

/** For the released synchronous API. A hung directory blocks the caller for 3 s. */
export function hasSlurmSync(env: NodeJS.ProcessEnv): boolean {
  const options = { stdio: "ignore", timeout: timeoutMs, killSignal: "SIGKILL" } as const;
  const { status, signal } = spawnSync("/bin/sh", searchArgs(env), options);
  return status === 0 || signal === "SIGKILL";
}
