import { signal } from "@preact/signals";
import type { ReceiverTest } from "@ringrift/protocol";
import type { JSX } from "preact";
import { Advice } from "../advice.tsx";
import { change } from "../ask.ts";
import { Sign } from "../sign.tsx";

/** A text while it is under way, or where the server sent none. */
type Outcome = ReceiverTest | string;

const underWay = "Sending test notification…";

/** The last test from this page. `place` is the row or the form that shows it. */
const last = signal<Readonly<Record<string, Outcome>>>({});

export function forgetTests(): void {
  last.value = {};
}

/** Sends a test message. @returns whether the receiver took it */
export async function test(name: string, place: string = name): Promise<boolean> {
  if (last.value[place] === underWay) return false;
  last.value = { ...last.value, [place]: underWay };
  const outcome = await change<ReceiverTest>("POST", `v1/receivers/${name}/test`).catch(
    (error: Error) => error.message,
  );
  last.value = { ...last.value, [place]: outcome };
  return typeof outcome !== "string" && outcome.ok;
}

export function TestOutcome({ place }: { place: string }): JSX.Element {
  const outcome = Object.hasOwn(last.value, place) ? last.value[place] : "";
  return (
    <div role="status" class="outcome">
      {typeof outcome === "object" ? (
        <p class={`say ${outcome.ok ? "good" : "bad"}`}>
          <Sign tone={outcome.ok ? "ok" : "critical"} />{" "}
          {outcome.ok ? (
            <>
              <b>Test notification delivered.</b> If you do not see it, check the address.
            </>
          ) : (
            <>
              <b>Test notification failed:</b> {outcome.answer}. <Advice text={outcome.advice ?? ""} />
            </>
          )}{" "}
          <span class="dim">Sent by {outcome.sender}.</span>
        </p>
      ) : (
        outcome
      )}
    </div>
  );
}
