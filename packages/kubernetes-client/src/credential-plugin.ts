import type { ExecConfig } from "./exec-config.ts";
import { type PluginCredential, pluginError, runPlugin } from "./plugin-process.ts";
import { SharedTask } from "./shared-task.ts";

const expiryMarginMs = 10_000;
const minBackoffMs = 5000;
const maxBackoffMs = 60_000;
const maxPlugins = 8;

export interface CredentialPlugin {
  /** Runs the plugin unless its last credential is still valid. @throws SchedulerError */
  get(signal: AbortSignal): Promise<PluginCredential>;
  /** Reports the API server's decision on a credential. A rejected one is replaced. */
  report(credential: PluginCredential, isAccepted: boolean): void;
}

/** The kubeconfig is read for every request, so plugins are cached by their configuration. */
const plugins = new Map<string, CredentialPlugin>();

/** @param cluster The `spec.cluster` of an ExecCredential. */
export function credentialPlugin(
  config: ExecConfig,
  cluster: object,
  env: NodeJS.ProcessEnv,
): CredentialPlugin {
  const key = JSON.stringify([config, cluster, env]);
  const spec = { interactive: false, ...(config.provideClusterInfo ? { cluster } : {}) };
  const KUBERNETES_EXEC_INFO = JSON.stringify({
    apiVersion: config.apiVersion,
    kind: "ExecCredential",
    spec,
  });
  const plugin = plugins.get(key) ?? createPlugin(config, { ...process.env, ...env, KUBERNETES_EXEC_INFO });
  plugins.set(key, plugin);
  const [oldest = ""] = plugins.keys();
  if (plugins.size > maxPlugins) plugins.delete(oldest);
  return plugin;
}

function createPlugin(config: ExecConfig, env: NodeJS.ProcessEnv): CredentialPlugin {
  let valid: PluginCredential | null = null;
  /** The last run, until its credential is accepted. Its result is reused during the backoff. */
  let attempt: { result: Promise<PluginCredential>; backoffMs: number; endedAt: number } | null = null;
  const isFresh = ({ expiresAt }: PluginCredential): boolean => Date.now() < expiresAt - expiryMarginMs;

  const refresh = new SharedTask(async () => {
    const result = runPlugin(config, env);
    valid = await result.catch(() => null);
    const backoffMs = attempt === null ? minBackoffMs : Math.min(2 * attempt.backoffMs, maxBackoffMs);
    attempt = { result, backoffMs, endedAt: performance.now() };
    return await result;
  });

  return {
    async get(signal) {
      if (valid !== null && isFresh(valid)) return valid;
      if (attempt !== null && performance.now() < attempt.endedAt + attempt.backoffMs)
        return await attempt.result;
      const credential = await refresh.run(signal);
      if (credential === null) throw pluginError(config, "is still running");
      return credential;
    },
    report(credential, isAccepted) {
      if (credential !== valid) return;
      if (!isAccepted) valid = null;
      else if (isFresh(credential)) attempt = null;
      // Plugins with a cache of their own return a token until it expires.
      else if (attempt !== null) attempt.backoffMs = minBackoffMs;
    },
  };
}
