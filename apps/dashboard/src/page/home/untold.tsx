import type { LiveNeed } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { link } from "../address.ts";
import { Sign } from "../sign.tsx";

export const whyUntold = {
  no_receiver: "No receivers are configured.",
  not_taken: "No receiver has accepted it yet.",
  not_sent: "Receivers may be limited to critical alerts or be in quiet hours.",
} as const;

/** Says that nobody knows of these faults who does not look at the page, unless operators chose that. */
export function Untold({ needs }: { needs: readonly LiveNeed[] }): JSX.Element {
  const missed = needs.filter(
    ({ untold, phase, fault }) =>
      (untold === "no_receiver" || untold === "not_taken") &&
      (phase !== "new" || fault.severity === "critical"),
  );
  const got = missed.every(({ phase }) => phase === "new") ? "will be" : "was";
  const why = missed[0]?.untold;
  const isAll =
    missed.length === needs.filter(({ handled, phase }) => handled === null && phase !== "back").length;
  const what =
    missed.length > 1
      ? `${isAll ? "" : `${missed.length} of `}these faults`
      : isAll
        ? "this fault"
        : "one of these faults";
  return (
    <div role="status">
      {why !== undefined && (
        <div class="say action">
          <Sign tone="warning" />
          <p>
            <b>
              No notification {got} delivered for {what}.
            </b>{" "}
            {whyUntold[why]}
          </p>
          <a class="button main" href={link(["messages"])}>
            {why === "no_receiver" ? "Configure notifications" : "View receivers"}
          </a>
        </div>
      )}
    </div>
  );
}
