import { join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterState } from "@ringrift/cluster-state/internal";
import type { HealthServerConfig } from "@ringrift/config";
import type { EndpointsApp } from "@ringrift/endpoints";
import { type AccessPolicy, addSignIn, TokenFiles, type TrustedProxy } from "@ringrift/endpoints/internal";
import type { ServerMesh } from "@ringrift/mesh/internal";
import { createStateFile, type ProgramContext, WatchedFiles } from "@ringrift/program";
import { AuditLog, auditFilesSchema } from "../audit/audit-log.ts";
import { addAuditRoute } from "../audit/audit-route.ts";
import { type TaskRunner, tickMs } from "../tasks/task-runner.ts";
import { loadProxy } from "./proxy-files.ts";
import { tokenHelp } from "./token-help.ts";
import { addTokenRoutes } from "./token-routes.ts";

interface AccessParts {
  readonly mesh: ServerMesh;
  readonly cluster: Pick<ClusterState, "operatorDecisions" | "onMeshEvent" | "wallSeconds">;
  readonly tasks: TaskRunner;
  readonly dataDir: string;
}

/** Connects a server's token files, named tokens, SSO proxy and audit log. */
export class ServerAccess {
  readonly policy: AccessPolicy;
  readonly audit: AuditLog;
  /** Call `reload` when they change. */
  readonly watchedFiles: WatchedFiles;
  readonly #config: HealthServerConfig;
  readonly #parts: AccessParts;
  readonly #files: TokenFiles;
  #proxy: TrustedProxy | null;

  constructor(config: HealthServerConfig, { log, clock }: ProgramContext, parts: AccessParts) {
    const { nodeId, apiTokenFile, viewerTokenFile, proxySecretFile, proxyCertFile } = config;
    const { mesh, cluster, tasks, dataDir } = parts;
    this.#config = config;
    this.#parts = parts;
    this.watchedFiles = new WatchedFiles([apiTokenFile, viewerTokenFile, proxySecretFile, proxyCertFile]);
    this.#files = new TokenFiles(config, (text) => log.warn(text));
    this.#proxy = loadProxy(config);
    const knownFiles = createStateFile(join(dataDir, "audit-files.json"), {
      schema: auditFilesSchema,
      times: [],
      clock,
      onProblem: (problem) => log.error(problem),
    });
    const audit = new AuditLog({
      wallSeconds: clock.wallSeconds,
      nodeId,
      directory: join(dataDir, "audit"),
      mesh,
      log,
      knownFiles,
    });
    this.audit = audit;
    mesh.onEvent((event) => audit.onMeshEvent(event));
    tasks.every("audit_replication", tickMs, () => audit.tick());
    tasks.every("audit_flush", tickMs, async (task) => {
      await audit.flush();
      if (audit.problem() !== null) task.reportFailure();
    });
    tasks.every("audit_rate_limit", 60_000, () => audit.endRateWindow());
    this.policy = {
      anonymousReaders: config.tokenToRead ? "nobody" : "anyone",
      apiToken: this.#files.apiToken,
      tokens: () => [
        ...this.#files.tokens(),
        ...(cluster.operatorDecisions().tokens ?? []).map((token) => ({ ...token, via: "token" })),
      ],
      proxy: () => this.#proxy,
      nodeOf: (token) => mesh.verifyNodeToken(token),
      isSignedOut: (session) => audit.isSignedOut(session),
      audit: (record) => audit.record(record),
    };
  }

  addRoutes(app: EndpointsApp): void {
    const { nodeId, apiTokenFile, dataDir, tokenToRead } = this.#config;
    const help = tokenHelp({
      server: tokenToRead ? null : nodeId,
      tokenFile: apiTokenFile === null ? null : resolve(apiTokenFile),
      dataDir: resolve(dataDir),
      userId: process.getuid?.() ?? 0,
    });
    const { mesh, cluster } = this.#parts;
    addSignIn(app, this.policy, help);
    addTokenRoutes(app, { mesh, cluster });
    addAuditRoute(app, { audit: this.audit, mesh, wallSeconds: cluster.wallSeconds });
  }

  reload(): void {
    this.#files.reload();
    this.#proxy = loadProxy(this.#config);
  }

  async stop(): Promise<void> {
    this.watchedFiles.stop();
    this.audit.endRateWindow();
    // A hung disk must not delay the shutdown.
    await Promise.race([this.audit.flush(), sleep(2000, undefined, { ref: false })]);
  }
}
