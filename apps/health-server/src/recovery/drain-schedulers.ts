import { findSchedulers, type WorkScheduler } from "@ringrift/recovery";

/**
 * The schedulers in which this server drains nodes. The Helm chart sets SERVICE_ACCOUNT_CAN_CORDON=false
 * if it mounts a token for other purposes only. That is not a RINGRIFT_ setting, because the chart's
 * defaults must work with older images, which reject unknown settings.
 */
export function drainSchedulers(env: NodeJS.ProcessEnv = process.env): readonly WorkScheduler[] {
  const ignoresToken = env.SERVICE_ACCOUNT_CAN_CORDON === "false";
  return findSchedulers(ignoresToken ? { ...env, KUBERNETES_SERVICE_HOST: undefined } : env);
}
