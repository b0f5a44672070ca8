import { type ClusterState, memoize, notifierFacts } from "@ringrift/cluster-state/internal";
import type { HealthServerConfig } from "@ringrift/config";
import type { ServerMesh } from "@ringrift/mesh/internal";
import { AlertMessages, type SavedOutage } from "@ringrift/notify";
import { targetTag } from "@ringrift/notify/internal";
import { isOwnerReceiver } from "@ringrift/presentation/internal";
import type { Clock, StateFile } from "@ringrift/program";
import type { OpenFault, ReceiverSettings } from "@ringrift/protocol";
import { isLoopbackAddress } from "@ringrift/protocol/internal";
import type { AlertRules } from "@ringrift/rules/internal";

export interface NotificationParts {
  readonly config: Pick<HealthServerConfig, "clusterId" | "nodeId" | "publicUrl">;
  readonly clock: Pick<Clock, "nowSeconds" | "wallSeconds">;
  /** This server's URL in the server list. */
  readonly meshUrl: string | undefined;
  readonly mesh: Pick<ServerMesh, "statusOfServers" | "isWaking">;
  readonly file: StateFile<SavedOutage>;
  warn(text: string): void;
}

/** This server's alert notifications. It is created before the cluster state, whose alerts depend on the receivers. */
export class ServerNotifications {
  readonly #parts: NotificationParts;
  #notifier: AlertMessages | null = null;
  #settings: () => readonly ReceiverSettings[] = () => [];

  constructor(parts: NotificationParts) {
    this.#parts = parts;
  }

  /** The names of the notification receivers. */
  readonly receivers = (): readonly string[] => this.#notifier?.receivers() ?? [];
  /** By name, how long each receiver waits for automation. */
  readonly deadlines = (): ReadonlyMap<string, number> =>
    new Map(
      this.#settings().flatMap(({ name, deadlineSeconds }) =>
        deadlineSeconds ? [[name, deadlineSeconds]] : [],
      ),
    );
  readonly receiverFacts = () => ({
    standbys: this.#notifier?.standbys() ?? [],
    targetTags: new Map(this.#settings().map((each) => [each.name, targetTag(each)])),
    criticalOnly: this.#settings().flatMap(({ name, severity }) => (severity === "critical" ? name : [])),
  });
  readonly hasAlertmanager = (): boolean => this.#settings().some(({ type }) => type === "alertmanager");
  readonly hasOwnerReceiver = (): boolean => this.#settings().some(isOwnerReceiver);
  /** Delivery failures. */
  readonly faults = (): readonly OpenFault[] => this.#notifier?.faults() ?? [];

  /** Starts sending notifications after every evaluation. */
  start(cluster: ClusterState, rules: () => AlertRules): AlertMessages {
    const { config, clock, meshUrl, mesh, file, warn } = this.#parts;
    const added = (): readonly ReceiverSettings[] => {
      const unconfirmed = cluster.unconfirmedDecisions();
      // A leader can fail between a successful change and the heartbeat that confirms it to its followers.
      const isUsed = unconfirmed !== null && mesh.statusOfServers().leaderId === null;
      return (isUsed ? unconfirmed : cluster.operatorDecisions()).receivers;
    };
    const settingsOf = memoize(allReceivers);
    this.#settings = () => settingsOf(rules().receivers, added());
    const notifier = new AlertMessages({
      cluster: config.clusterId,
      nodeId: config.nodeId,
      servers: () => ({
        ...notifierFacts(mesh.statusOfServers(), (id) => cluster.orchestrator.getNodeHealth(id)),
        isWaking: mesh.isWaking(),
      }),
      alerts: () => cluster,
      receivers: this.#settings,
      pageUrl: config.publicUrl ?? dashboardUrl(meshUrl),
      nowSeconds: clock.nowSeconds,
      wallSeconds: clock.wallSeconds,
      file,
      owners: { state: cluster.ownerState, setState: cluster.setOwnerState, warn },
    });
    this.#notifier = notifier;
    cluster.onDecision(() => notifier.run());
    return notifier;
  }
}

/**
 * The receivers of the rules file. One that has the name of a stored receiver overrides it only if nobody loses notifications:
 * both have the same destination, or both are for job owners. Otherwise it gets a name of its own.
 */
export function fileReceivers(
  fromFile: readonly ReceiverSettings[],
  added: readonly ReceiverSettings[],
): readonly ReceiverSettings[] {
  const taken = new Set([...fromFile, ...added].map(({ name }) => name));
  return fromFile.map((own) => {
    const other = added.find(({ name }) => name === own.name);
    if (other === undefined || targetTag(other) === targetTag(own) || [own, other].every(isOwnerReceiver))
      return own;
    let { name } = own;
    for (let number = 2; taken.has(name); number += 1) name = `${own.name.slice(0, 27)}-${number}`;
    taken.add(name);
    return { ...own, name };
  });
}

/** Only the first owner receiver counts. */
function allReceivers(
  fromFile: readonly ReceiverSettings[],
  added: readonly ReceiverSettings[],
): readonly ReceiverSettings[] {
  const named = fileReceivers(fromFile, added);
  const names = new Set(named.map(({ name }) => name));
  const all = [...named, ...added.filter(({ name }) => !names.has(name))];
  return all.filter((each) => !isOwnerReceiver(each) || each === all.find(isOwnerReceiver));
}

/** The dashboard URL for links in notifications. Null if only this host can reach it. */
function dashboardUrl(meshUrl: string | undefined): string | null {
  const url = meshUrl === undefined ? null : new URL(meshUrl.replace(/^ws/, "http"));
  const host = url?.hostname.replace(/^\[|\]$/g, "");
  return url === null || host === "localhost" || isLoopbackAddress(host) ? null : url.origin;
}
