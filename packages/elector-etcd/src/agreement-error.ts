// core: pure
import { EtcdError } from "./elector-error.ts";

/** Why a write of what the servers agree on was not confirmed. */
export type Disagreement = "not_leader" | "moved" | "unknown";

export function agreementError(what: Disagreement, why = "all endpoints timed out"): EtcdError {
  switch (what) {
    case "not_leader":
      return new EtcdError("This server is not the leader. Nothing was changed.", {
        code: "NO_LEADER",
        nextStep: "Retry shortly. Run `ringrift leader` to see the current leader.",
      });
    case "moved":
      return new EtcdError("The change conflicts with a concurrent update. Nothing was changed.", {
        code: "AGREED_MOVED",
        nextStep: "Try again.",
      });
    case "unknown":
      return new EtcdError(`etcd did not confirm the change: ${why}`, {
        code: "NOT_AGREED",
        nextStep: "Check the current state with `ringrift nodes` before retrying.",
      });
  }
}
