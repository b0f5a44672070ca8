import { spawn } from "node:child_process";
import type { ClientTls } from "@ringrift/http-client";
import { errorText, parseJson, SchedulerError } from "@ringrift/protocol/internal";
import { z } from "zod";
import type { ExecConfig } from "./exec-config.ts";

const timeoutMs = 30_000;
const maxOutputLength = 1024 * 1024;
const commandNotFound = 127;

export interface PluginCredential {
  readonly token: string | null;
  readonly certificate: ClientTls["own"];
  /** Milliseconds since the epoch, or Infinity. */
  readonly expiresAt: number;
}

const outputSchema = z.object({
  apiVersion: z.string(),
  kind: z.literal("ExecCredential"),
  status: z.object({
    token: z
      .string()
      .regex(/^[ -~]*$/)
      .nullish(),
    clientCertificateData: z.string().nullish(),
    clientKeyData: z.string().nullish(),
    expirationTimestamp: z.iso.datetime({ offset: true }).nullish(),
  }),
});

/** Settles only after the process has exited, which a hung mount can delay indefinitely. @throws SchedulerError */
export async function runPlugin(config: ExecConfig, env: NodeJS.ProcessEnv): Promise<PluginCredential> {
  const { data } = outputSchema.safeParse(parseJson(await outputOf(config, env)));
  if (data?.apiVersion !== config.apiVersion)
    throw pluginError(config, `did not print a valid ExecCredential of ${config.apiVersion}`);
  const { token, clientCertificateData: cert, clientKeyData: key, expirationTimestamp } = data.status;
  const certificate = cert && key ? { cert, key } : null;
  if (!token && certificate === null)
    throw pluginError(config, "printed neither a token nor a client certificate with its key");
  return {
    token: token || null,
    certificate,
    expiresAt: expirationTimestamp ? Date.parse(expirationTimestamp) : Number.POSITIVE_INFINITY,
  };
}

function outputOf(config: ExecConfig, env: NodeJS.ProcessEnv): Promise<string> {
  return new Promise((resolve, reject) => {
    // `spawn` blocks the event loop until exec returns. With a shell, only the child waits for a hung mount.
    const child = spawn("/bin/sh", ["-c", 'exec "$0" "$@"', config.command, ...config.args], {
      env: { ...env, ...config.env },
      detached: true,
      stdio: ["ignore", "pipe", "ignore"],
    });
    child.on("error", (error) => reject(pluginError(config, `failed to start: ${errorText(error)}`)));
    const { pid } = child;
    if (pid === undefined) return;
    let output = "";
    let problem: string | null = null;
    const kill = (reason: string): void => {
      problem ??= reason;
      child.stdout.destroy();
      child.unref();
      try {
        process.kill(-pid, "SIGKILL");
      } catch {
        // The process group has already exited.
      }
    };
    const timer = setTimeout(kill, timeoutMs, `timed out after ${timeoutMs / 1000} s`);
    child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
      output += chunk;
      if (output.length > maxOutputLength) kill("printed more than 1 MiB");
    });
    child.on("close", (code, signal) => {
      clearTimeout(timer);
      if (code === 0 && problem === null) resolve(output);
      else if (code === commandNotFound)
        reject(
          pluginError(
            config,
            "was not found",
            config.installHint || "Install it, or use its absolute path in the kubeconfig.",
          ),
        );
      else reject(pluginError(config, problem ?? `exited with ${code ?? signal}`));
    });
  });
}

/** Omits the plugin's arguments, environment and output, which can all contain secrets. */
export function pluginError(
  { command }: ExecConfig,
  problem: string,
  nextStep = "Run the kubeconfig's exec command as the user of this service to see its output.",
): SchedulerError {
  return new SchedulerError(`The Kubernetes credential plugin ${command} ${problem}.`, {
    code: "SCHEDULER_FAILED",
    nextStep,
  });
}
