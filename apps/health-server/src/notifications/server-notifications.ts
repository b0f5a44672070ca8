import type { HealthServerConfig } from "@ringrift/config";
import type { Mesh } from "@ringrift/mesh";
import { AlertMessages, type SavedOutage } from "@ringrift/notify";
import type { AlertRules } from "@ringrift/orchestrator";
import type { Overview } from "@ringrift/overview";
import { notifierFacts } from "@ringrift/overview/internal";
import type { Clock, StateFile } from "@ringrift/program";
import { isLoopbackAddress, type OpenFault, type ReceiverSettings } from "@ringrift/protocol";

export interface NotificationParts {
  readonly config: Pick<HealthServerConfig, "clusterId" | "nodeId" | "publicUrl">;
  readonly clock: Pick<Clock, "nowSeconds" | "wallSeconds">;
  /** This server's own entry in the list of servers. */
  readonly meshUrl: string | undefined;
  readonly mesh: Pick<Mesh, "status" | "isWaking">;
  readonly file: StateFile<SavedOutage>;
}

/**
 * This server's messages about alerts. It exists before the alerts, since they depend on the
 * receivers.
 */
export class ServerNotifications {
  readonly #parts: NotificationParts;
  #messages: AlertMessages | null = null;
  #settings: () => readonly ReceiverSettings[] = () => [];

  constructor(parts: NotificationParts) {
    this.#parts = parts;
  }

  /** Names of those who get messages. */
  readonly receivers = (): readonly string[] => this.#messages?.receivers() ?? [];
  readonly hasAlertmanager = (): boolean => this.#settings().some(({ type }) => type === "alertmanager");
  /** Receivers that take no messages. */
  readonly faults = (): readonly OpenFault[] => this.#messages?.faults() ?? [];

  /**
   * Starts to send messages about alerts, to the receivers of the rules file and those that
   * operators added.
   */
  start(overview: Overview, rules: () => AlertRules): AlertMessages {
    const { config, clock, meshUrl, mesh, file } = this.#parts;
    this.#settings = remembered(
      () => [rules().receivers, overview.operatorDecisions().receivers],
      allReceivers,
    );
    const messages = new AlertMessages({
      cluster: config.clusterId,
      nodeId: config.nodeId,
      servers: () => ({ ...notifierFacts(mesh.status()), isWaking: mesh.isWaking() }),
      alerts: () => overview,
      receivers: this.#settings,
      pageUrl: config.publicUrl ?? pageOf(meshUrl),
      nowSeconds: clock.nowSeconds,
      wallSeconds: clock.wallSeconds,
      file,
    });
    this.#messages = messages;
    overview.onDecision(() => messages.run());
    return messages;
  }
}

/** Those of the rules file, and those that operators added. */
function allReceivers(
  ofFile: readonly ReceiverSettings[],
  added: readonly ReceiverSettings[],
): readonly ReceiverSettings[] {
  const names = new Set(ofFile.map(({ name }) => name));
  return [...ofFile, ...added.filter(({ name }) => !names.has(name))];
}

/** Works out a value again only when what it follows from has changed. */
function remembered<A, B, Value>(read: () => readonly [A, B], work: (a: A, b: B) => Value): () => Value {
  let known: { readonly a: A; readonly b: B; readonly value: Value } | null = null;
  return () => {
    const [a, b] = read();
    if (known === null || known.a !== a || known.b !== b) known = { a, b, value: work(a, b) };
    return known.value;
  };
}

/**
 * The address of this server's page for others, from its entry in the list of servers. Null where
 * only this host reaches it.
 */
function pageOf(meshUrl: string | undefined): string | null {
  const url = meshUrl === undefined ? null : new URL(meshUrl.replace(/^ws/, "http"));
  const host = url?.hostname.replace(/^\[|\]$/g, "");
  return url === null || host === "localhost" || isLoopbackAddress(host) ? null : url.origin;
}
