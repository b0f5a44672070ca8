// core: pure

export interface KnownAgents {
  readonly cluster: { fleet(): readonly { readonly id: string }[] };
  /** The IDs of all agents. Unlike the fleet, which is the default, it includes retired ones: they keep their scheduler names. */
  readonly agentIds?: () => readonly string[];
}

export function agentIdsOf({ cluster, agentIds }: KnownAgents): readonly string[] {
  return agentIds?.() ?? cluster.fleet().map(({ id }) => id);
}
