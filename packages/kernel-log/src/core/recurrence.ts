import type { LoggedFault, Recurring } from "./kernel-memory.ts";
import { withXidAdvice } from "./xid-remedy.ts";

const maxKeys = 64;
const forgetSeconds = 30 * 86_400;
/** Seen in this many boots, a reboot has been tried often enough. */
const boots = 3;

/** Asks for an inspection where a fault comes back boot after boot. */
export function createRecurrence(saved: readonly Recurring[]): {
  judge(fault: LoggedFault, bootId: string, at: number): LoggedFault;
  all(): readonly Recurring[];
} {
  const known = new Map(saved.slice(-maxKeys).map((item) => [item.key, item]));
  return {
    judge: (fault, bootId, at) => {
      if (fault.action !== "reset_gpu" && fault.action !== "reboot") return fault;
      const before = known.get(fault.key);
      const seen = before !== undefined && at - before.lastAt <= forgetSeconds ? before.boots : [];
      const now = seen.includes(bootId) ? seen : [...seen, bootId].slice(-boots);
      known.delete(fault.key);
      known.set(fault.key, { key: fault.key, boots: now, lastAt: at });
      for (const key of known.keys()) if (known.size > maxKeys) known.delete(key);
      if (now.length < boots) return fault;
      return withXidAdvice({
        ...fault,
        action: "inspect_hardware",
        severity: "critical",
        reason: `${fault.reason}; seen in ${now.length} boots`,
      });
    },
    all: () => [...known.values()],
  };
}
