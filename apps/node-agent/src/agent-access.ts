import type { NodeAgentConfig } from "@ringrift/config";
import { type AccessPolicy, RefusalLimit, TokenFiles } from "@ringrift/endpoints/internal";
import type { Mesh } from "@ringrift/mesh";
import { type ProgramContext, WatchedFiles } from "@ringrift/program";
import type { ReloadedFiles } from "@ringrift/program/internal";
import type { AuditRecord } from "@ringrift/protocol/internal";

interface AgentAccess {
  readonly policy: AccessPolicy;
  readonly tokens: ReloadedFiles;
  stop(): void;
}

/** Who can use an agent's own API. Audit records go to its log and, while it is connected, to a server. */
export function agentAccess(
  config: NodeAgentConfig,
  log: ProgramContext["log"],
  mesh: Pick<Mesh, "sendAudit">,
): AgentAccess {
  const paths = [config.apiTokenFile, config.viewerTokenFile];
  const watched = new WatchedFiles(paths);
  const files = new TokenFiles(config, (text) => log.warn(text));
  watched.start(() => files.reload(), log);
  const limit = new RefusalLimit();
  const write = (record: AuditRecord): void => {
    log.info({ audit: record }, "audit");
    mesh.sendAudit({ kind: "record", record });
  };
  const timer = setInterval(() => limit.flush().forEach(write), 60_000).unref();
  const restricted = paths.every((path) => path === null) ? "local" : "nobody";
  return {
    policy: {
      anonymousReaders: config.tokenToRead ? restricted : "anyone",
      apiToken: files.apiToken,
      tokens: files.tokens,
      // Agents do not learn of sign-outs, so they accept no sessions.
      isSignedOut: () => true,
      audit: (record) => {
        if (limit.admits(record)) write(record);
      },
    },
    tokens: { name: "tokens", files: watched, reload: () => files.reload() },
    stop: () => {
      watched.stop();
      clearInterval(timer);
    },
  };
}
