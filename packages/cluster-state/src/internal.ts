// For RingRift packages only. These names can change in any version.

export { type ClusterState, createClusterState } from "./cluster-state.ts";
export { evaluateCluster } from "./evaluation/compose-view.ts";
export { notifierFacts } from "./notifications/notifier-facts.ts";
export type { Identity, OverviewOptions, OwnHost } from "./options.ts";
export { adviceState } from "./state/advice-state.ts";
export { listPolicies } from "./state/automation.ts";
export type { ClusterReader } from "./state/cluster-reader.ts";
export type { ClusterStore } from "./state/cluster-store.ts";
export { electionOf } from "./state/election.ts";
export { blocksTraining } from "./state/gate-queries.ts";
export type { CurrentGate } from "./state/latest-view.ts";
export { isServerExcluded, mismatchedVoters, ownMismatch } from "./state/listed-servers.ts";
export { memoize } from "./state/memoize.ts";
export type { NodeIndex } from "./state/node-index.ts";
export { ownFaults, unsavedVotes, withoutOwn } from "./state/own-faults.ts";
export { overviewTimes, type SavedOverview, savedOverviewSchema } from "./state/saved-overview-schema.ts";
export { shownRepairs } from "./state/shown-repairs.ts";
