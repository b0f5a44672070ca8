import type { AlertList } from "@ringrift/protocol/internal";
import { hiddenFaultsSince, type UndrainFacts, undrainWarnings } from "./undrain-warnings.ts";

type Alerts = Pick<UndrainFacts, "alerts"> & Pick<AlertList, "truncated">;

/** Reads the alerts for `undrainWarnings`. Missing history is itself a warning, and hides no open fault. */
export async function loadUndrainWarnings(
  ids: readonly string[],
  list: Omit<UndrainFacts, "alerts">,
  getAlerts: (query: string) => Promise<Alerts>,
): Promise<readonly string[]> {
  const since = Math.min(list.timestamp, ...ids.map((id) => hiddenFaultsSince(id, list)));
  const node = ids.length === 1 ? `&node=${encodeURIComponent(ids[0] ?? "")}` : "";
  const { alerts, truncated } = await getAlerts(`?since=${Math.max(0, Math.floor(since))}${node}`).catch(
    async (): Promise<Alerts> => ({ ...(await getAlerts("")), truncated: true }),
  );
  return [
    ...undrainWarnings(ids, { ...list, alerts }),
    ...(truncated
      ? ["The alert history is incomplete, so a fault that needs an inspection may be missing."]
      : []),
  ];
}
