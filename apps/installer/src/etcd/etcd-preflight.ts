import { existsSync } from "node:fs";
import { join } from "node:path";
import { loadEtcdAccess } from "@ringrift/elector-etcd";
import { checkEtcd, EtcdError } from "@ringrift/elector-etcd/internal";
import { RingRiftError } from "@ringrift/protocol";
import { textOf } from "../host/changes.ts";
import type { InstallPaths } from "../host/install-paths.ts";
import type { Plan } from "../plan/plan.ts";
import { valuesIn } from "../plan/settings-text.ts";
import { type EtcdOptions, etcdKeys, withFlagNames } from "./etcd-options.ts";

/** Replaces advice that assumes a running server. */
const nextSteps: Readonly<Record<string, string>> = {
  ETCD_CREDENTIALS: "Check --etcd-username and --etcd-password-file.",
  ETCD_USER_NEEDED: "Add --etcd-username and --etcd-password-file.",
  ETCD_WITHOUT_USERS:
    "Enable authentication in etcd, or omit --etcd-username and --etcd-password-file. To remove a saved user, add: --set etcdUsername= --set etcdPasswordFile=",
};

/**
 * Tests the etcd connection of a new server, or one whose etcd settings change. Other runs must work during an etcd outage.
 *
 * @returns warnings
 * @throws RingRiftError
 */
export async function preflightEtcd(
  plan: Plan,
  options: EtcdOptions,
  paths: InstallPaths,
): Promise<readonly string[]> {
  const { server } = plan;
  if (server?.elector !== "etcd" || !isNewConnection(plan, paths)) return [];
  const { clusterId, etcdEndpoints, etcdAccess } = server;
  // The copies do not exist yet.
  const access = loadEtcdAccess({
    username: etcdAccess.username,
    passwordFile: options.etcdPasswordFile ?? etcdAccess.passwordFile,
    tls: {
      caFile: options.etcdCaFile ?? etcdAccess.tls.caFile,
      certFile: options.etcdCertFile ?? etcdAccess.tls.certFile,
      keyFile: options.etcdKeyFile ?? etcdAccess.tls.keyFile,
    },
  });
  const { unreachable, hasLeader } = await checkEtcd(etcdEndpoints ?? [], access, clusterId).catch(
    (cause: unknown) => {
      if (!(cause instanceof EtcdError)) throw cause;
      // With client certificates, etcd reports a missing user as a missing permission.
      const code = cause.code === "ETCD_PERMISSION" && access.user === null ? "ETCD_USER_NEEDED" : cause.code;
      throw new RingRiftError(`${cause.message.trim().replace(/\.$/, "")}. Nothing was changed.`, {
        code,
        nextStep: nextSteps[code] ?? withFlagNames(cause.nextStep ?? "").replace("CLUSTER_ID", clusterId),
        cause,
      });
    },
  );
  // With a new mesh key, this server could win the election but reach none of that cluster's hosts.
  if (hasLeader && plan.secrets.has(paths.keys))
    throw new RingRiftError(
      `A running cluster already uses /ringrift/${clusterId}/ in this etcd. Nothing was changed.`,
      {
        code: "ETCD_PREFIX_IN_USE",
        nextStep: `To add a server to it, copy ${paths.configDirectory} from one of its servers and rerun with --address ADDRESS. To create a separate cluster, add: --set clusterId=NAME`,
      },
    );
  return unreachable.map(
    (endpoint) =>
      `Failed to reach etcd endpoint ${endpoint}. The server uses the other endpoints until it responds.`,
  );
}

function isNewConnection({ settings, secrets }: Plan, paths: InstallPaths): boolean {
  const [before, after] = [valuesIn(textOf(paths.settings)), valuesIn(settings)];
  return (
    !existsSync(join(paths.data, "health-server")) ||
    ["elector", "clusterId", ...etcdKeys].some((key) => before[key] !== after[key]) ||
    [...secrets].some(([path, text]) => textOf(path) !== text)
  );
}
