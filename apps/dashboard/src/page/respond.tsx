import { maxSilencedLength } from "@ringrift/protocol";
import type { JSX, TargetedEvent } from "preact";
import { useState } from "preact/hooks";
import { change } from "./ask.ts";
import { close, Dialog, show } from "./dialog.tsx";
import { now } from "./live.ts";
import { remember, remembered } from "./storage.ts";
import { counted } from "./words.ts";

/** What an operator answers to: some alerts, and how a silence would name them. */
export interface Answerable {
  readonly alerts: readonly string[];
  readonly node: string | null;
  /** Several with the same fault, and the label that they have in common. */
  readonly nodes?: readonly string[];
  readonly shared?: string | undefined;
  readonly kind: string;
  readonly summary: string;
}

const nameKey = "ringrift-name";
export const myName = (): string => remembered(nameKey);
export const keepName = (name: string): void => remember(nameKey, name);

/** Several nodes as one silence names them; empty where they are too many for it. */
function namesOf({ nodes = [] }: Answerable): string {
  const names = nodes.join(",");
  return names.length > maxSilencedLength ? "" : names;
}

/** Buttons for who takes care of an alert, or does not want to hear of it. */
export function RespondButtons({
  to,
  isHandled,
}: {
  to: Answerable;
  isHandled: boolean;
}): JSX.Element | null {
  const [problem, setProblem] = useState("");
  if (to.alerts.length === 0) return <span class="dim">new</span>;
  const acknowledge = async (): Promise<void> => {
    if (myName() === "" && !isHandled) {
      show(() => <RespondDialog to={to} silences={false} />);
      return;
    }
    const act = isHandled ? "unack" : "ack";
    await change("POST", `v1/alerts/${to.alerts.join(",")}/${act}`, { by: myName() }).then(
      () => setProblem(""),
      (error: Error) => setProblem(error.message),
    );
  };
  return (
    <>
      <button type="button" onClick={acknowledge} title="Others see that you take care of it">
        {isHandled ? "Take back" : "Acknowledge"}
        {to.alerts.length > 1 && to.nodes?.length ? ` all ${to.alerts.length}` : ""}
      </button>
      {!isHandled && (
        <button type="button" onClick={() => show(() => <RespondDialog to={to} silences={true} />)}>
          Silence{namesOf(to) !== "" && ` all ${to.nodes?.length}`}…
        </button>
      )}
      {problem !== "" && (
        <span role="alert" class="critical">
          {problem}
        </span>
      )}
    </>
  );
}

/** For work on a node, which may have no alert yet. */
export function SilenceNodeButton({ node }: { node: string }): JSX.Element {
  const to = { alerts: [], node, kind: "", summary: "" };
  return (
    <button type="button" onClick={() => show(() => <RespondDialog to={to} silences={true} />)}>
      Silence node…
    </button>
  );
}

export function NameField(): JSX.Element {
  return (
    <label>
      Your name
      <input name="by" value={myName()} autocomplete="name" placeholder="so that others know whom to ask" />
    </label>
  );
}

const hour = 3600;

function untilMorning(): number {
  const morning = new Date(now.value * 1000);
  morning.setHours(morning.getHours() < 9 ? 9 : 33, 0, 0, 0);
  return Math.round(morning.getTime() / 1000 - now.value);
}

function RespondDialog({ to, silences }: { to: Answerable; silences: boolean }): JSX.Element {
  const [problem, setProblem] = useState("");
  const names = namesOf(to);
  // The alert of nodes that stopped together is silenced with those of all its nodes.
  const kindOnNodes = to.kind === "nodes_down_together" ? "*_down" : to.kind;
  const submit = async (event: TargetedEvent<HTMLFormElement, SubmitEvent>): Promise<void> => {
    event.preventDefault();
    const given = Object.fromEntries(new FormData(event.currentTarget)) as Record<string, string>;
    const { by = "", reason = "", what, duration } = given;
    keepName(by);
    try {
      if (silences)
        await change("POST", "v1/silences", {
          node: to.node ?? (what === "nodes" ? names : undefined),
          kind: what === "node" ? undefined : what === "kind" ? to.kind : kindOnNodes,
          label: what === "label" ? to.shared : undefined,
          by,
          reason,
          durationSeconds: Number(duration),
        });
      else await change("POST", `v1/alerts/${to.alerts.join(",")}/ack`, { by, reason });
      close();
    } catch (error) {
      setProblem(error instanceof Error ? error.message : String(error));
    }
  };
  return (
    <Dialog title={silences ? "Silence" : "Acknowledge"}>
      <p>
        <b>{to.node ?? (to.nodes?.length ? counted(to.nodes.length, "node") : "cluster")}</b> {to.summary}
      </p>
      <form onSubmit={submit}>
        {silences && (
          <>
            <label>
              What
              <select name="what">
                {names !== "" && (
                  <option value="nodes">alerts like this one on these {to.nodes?.length} nodes</option>
                )}
                {to.shared !== undefined && (
                  <option value="label">alerts like this one on nodes with {to.shared}</option>
                )}
                {to.kind !== "" && (
                  <option value="kind">
                    alerts like this one
                    {to.node === null ? (to.nodes?.length ? " on every node" : "") : ` on ${to.node}`}
                  </option>
                )}
                {to.node !== null && <option value="node">every alert on {to.node}</option>}
              </select>
            </label>
            <label>
              For how long
              <select name="duration">
                <option value={hour}>1 hour</option>
                <option value={4 * hour}>4 hours</option>
                <option value={untilMorning()}>until 9:00</option>
                <option value={24 * hour}>1 day</option>
                <option value={7 * 24 * hour}>7 days</option>
              </select>
            </label>
          </>
        )}
        <NameField />
        <label>
          Reason
          <input name="reason" placeholder="optional" />
        </label>
        <p role="alert" class="critical">
          {problem}
        </p>
        <button type="submit" class="main">
          {silences ? "Silence" : "Acknowledge"}
        </button>
      </form>
    </Dialog>
  );
}
