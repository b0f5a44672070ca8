import { maxSilencedLength } from "@ringrift/presentation/internal";
import { isSharedFault, memberKindOf } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { change } from "./ask.ts";
import { close, Dialog } from "./dialog.tsx";
import { type Entered, Form, focus, Problem } from "./form.tsx";
import { now } from "./live.ts";
import { session, showToOperator } from "./sign-in.tsx";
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
  readonly subject?: string | undefined;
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

/** The servers refuse so many anyway, and say why. More do not fit into an address. */
const mostIds = 1000;

function answer({ alerts }: Answerable, act: "ack" | "unack", body: object): Promise<unknown> {
  return change("POST", `v1/alerts/${alerts.slice(0, mostIds).join(",")}/${act}`, body);
}

function ask(to: Answerable, silences: boolean): Promise<void> {
  return showToOperator(() => <RespondDialog to={to} silences={silences} />);
}

/** Buttons for who takes care of an alert, or does not want to hear of it. */
export function RespondButtons({ to, isHandled }: { to: Answerable; isHandled: boolean }): JSX.Element {
  const [problem, setProblem] = useState("");
  if (to.alerts.length === 0) return <span class="dim">new</span>;
  const undo = (): Promise<void> =>
    answer(to, "unack", { by: myName() }).then(
      () => setProblem(""),
      (error: Error) => setProblem(error.message),
    );
  return (
    <>
      <button type="button" class="answer" onClick={() => (isHandled ? undo() : ask(to, false))}>
        {isHandled ? "Unacknowledge" : "Acknowledge"}
        {to.alerts.length > 1 && to.nodes?.length ? ` all ${to.alerts.length}` : ""}
      </button>
      <button type="button" class="answer" onClick={() => ask(to, true)}>
        Silence{namesOf(to) !== "" && ` all ${to.nodes?.length}`}…
      </button>
      {problem !== "" && <Problem text={problem} />}
    </>
  );
}

/** For work on a node, which may have no alert yet. */
export function SilenceNodeButton({ node }: { node: string }): JSX.Element {
  return (
    <button type="button" onClick={() => ask({ alerts: [], node, kind: "", summary: "" }, true)}>
      Silence node…
    </button>
  );
}

export function NameField(): JSX.Element {
  // The server records the verified name instead.
  if (["token", "proxy"].includes(session.value?.actor?.via ?? ""))
    return <input type="hidden" name="by" value={myName()} />;
  return (
    <label>
      Your name
      <input name="by" defaultValue={myName()} autocomplete="name" placeholder="shown to other operators" />
    </label>
  );
}

const hour = 3600;
const reasons = ["Investigating", "Replacement ordered", "Low priority"].map((text) => [text, text] as const);

export function silenceDurations(): readonly (readonly [string, number])[] {
  const morning = new Date(now.peek() * 1000);
  morning.setHours(morning.getHours() < 9 ? 9 : 33, 0, 0, 0);
  return [
    ["1 hour", hour],
    ["4 hours", 4 * hour],
    ["Until 09:00", Math.round(morning.getTime() / 1000 - now.peek())],
    ["1 day", 24 * hour],
    ["7 days", 7 * 24 * hour],
  ];
}

function silence(to: Answerable, { what, pick }: Entered, who: object): Promise<unknown> {
  // The alert of nodes that stopped together is silenced with those of all its nodes.
  const memberKind = to.subject?.startsWith("shutdown:") ? "node_not_back" : "*_down";
  const kind = isSharedFault(to) ? memberKindOf(to.subject ?? "") : to.kind;
  const memberKinds: Record<string, string> = {
    nodes_down_together: memberKind,
    nodes_out_of_service: "node_out_of_service",
  };
  const kindOnNodes = memberKinds[to.kind] ?? kind;
  return change("POST", "v1/silences", {
    node: to.node ?? (what === "nodes" ? namesOf(to) : undefined),
    kind: what === "node" ? undefined : what === "kind" ? kind : kindOnNodes,
    label: what === "label" ? to.shared : undefined,
    durationSeconds: Number(pick),
    ...who,
  });
}

/** One tap on a reason or a time sends it. Nobody has to type, but for a name the first time. */
function RespondDialog({ to, silences }: { to: Answerable; silences: boolean }): JSX.Element {
  const [problem, setProblem] = useState("");
  const [isWriting, setWriting] = useState(false);
  const isSent = useRef(false);
  const send = (entered: Entered): void => {
    // A second tap would make a second silence.
    if (isSent.current) return;
    isSent.current = true;
    const { by = myName(), reason = "", pick } = entered;
    keepName(by);
    const sent = silences
      ? silence(to, entered, { by, reason })
      : answer(to, "ack", { by, reason: pick ?? reason });
    sent.then(close, (error: Error) => {
      isSent.current = false;
      setProblem(error.message);
    });
  };
  const picks = silences ? silenceDurations() : isWriting ? [] : reasons;
  return (
    <Dialog title={silences ? "Create silence" : "Acknowledge alert"}>
      <p>
        <b>{to.node ?? (to.nodes?.length ? counted(to.nodes.length, "node") : "cluster")}</b> {to.summary}
      </p>
      <p class="dim">
        {silences
          ? "Mutes notifications. Alerts remain visible on the dashboard."
          : "Assigns the alert to you and stops reminders. The reason is visible to other operators."}
      </p>
      <Form onSend={send}>
        {/* Enter in a field presses the first button of a form, and must choose nothing for people. */}
        <button type="submit" hidden disabled={silences} />
        {silences && <Scope to={to} />}
        {(isWriting || myName() === "") && <NameField />}
        {isWriting && (
          <label>
            Reason
            <input name="reason" maxLength={200} ref={focus} />
          </label>
        )}
        <Problem text={problem} />
        <div class="picks">
          {picks.map(([text, value]) => (
            <button key={text} type="submit" name="pick" value={value}>
              {text}
            </button>
          ))}
          {!isWriting && (
            <button type="button" onClick={() => setWriting(true)}>
              Custom reason…
            </button>
          )}
          {!silences && (
            <button type="submit" class="main">
              Acknowledge{isWriting ? "" : " without a reason"}
            </button>
          )}
        </div>
      </Form>
    </Dialog>
  );
}

/** Which alerts a silence is for; the fewest first. */
function Scope({ to }: { to: Answerable }): JSX.Element {
  const { node, nodes = [], shared, kind } = to;
  return (
    <label>
      Scope
      <select name="what">
        {namesOf(to) !== "" && <option value="nodes">This fault kind on these {nodes.length} nodes</option>}
        {shared !== undefined && <option value="label">This fault kind on nodes labeled {shared}</option>}
        {kind !== "" && (
          <option value="kind">
            This fault kind
            {node === null ? nodes.length > 0 && " on all nodes" : ` on ${node}`}
          </option>
        )}
        {node !== null && <option value="node">All alerts on {node}</option>}
      </select>
    </label>
  );
}
