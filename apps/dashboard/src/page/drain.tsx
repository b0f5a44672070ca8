import { type Signal, signal } from "@preact/signals";
import { type Drain, type DrainAnswer, drainAnswerText, drainsText, type LiveNeed } from "@ringrift/protocol";
import { schedulingText } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { change, Refusal } from "./ask.ts";
import { close, Dialog } from "./dialog.tsx";
import { type Entered, Form, focus } from "./form.tsx";
import { keepName, myName, NameField } from "./respond.tsx";
import { showToOperator } from "./sign-in.tsx";
import { counted, timeText } from "./words.ts";

type Order = "drain" | "undrain";
const verbs = { drain: "Drain", undrain: "Undrain" } as const;

/** What the orders of this page led to, until the servers tell the same. */
const ordered = signal(new Map<string, Drain | null>());

/** The drained ones of these nodes. */
function drainedOf(nodes: readonly string[], told: readonly Drain[]): readonly Drain[] {
  const own = ordered.value;
  return nodes.flatMap((node) => {
    const drain = told.find((each) => each.node === node) ?? null;
    const mine = own.get(node);
    if (mine === undefined) return drain ?? [];
    // From now on others may have changed it.
    if ((mine === null) === (drain === null)) own.delete(node);
    return mine ?? [];
  });
}

interface Props {
  readonly nodes: readonly string[];
  /** Those that the servers know. */
  readonly drains: readonly Drain[];
}

/** Who drained the nodes and what still runs on them, or that their scheduler can still use them. */
export function DrainedText({
  nodes,
  drains,
  schedulable,
}: Props & Pick<LiveNeed, "schedulable">): JSX.Element | null {
  const drained = drainedOf(nodes, drains);
  const text = schedulingText(nodes, { drains: drained, schedulable }, timeText);
  return text === "" ? null : <p class={drained.length === 0 ? "undrained" : ""}>{text}</p>;
}

/** Buttons that give nodes no new jobs, or new ones again. */
export function DrainButtons({ nodes, drains, canDrain }: Props & { canDrain: boolean }): JSX.Element {
  const drained = drainedOf(nodes, drains);
  const working = canDrain ? nodes.filter((id) => !drained.some(({ node }) => node === id)) : [];
  const choices = [
    ["drain", working],
    ["undrain", drained.map(({ node }) => node)],
  ] as const;
  return (
    <>
      {choices
        .filter(([, of]) => of.length > 0)
        .map(([order, of], index) => (
          // By its place: a button that changes its word keeps the focus.
          <button key={index} type="button" onClick={() => ask(order, of, drained)}>
            {verbs[order]}
            {nodes.length > 1 && ` ${of.length === nodes.length ? "all" : `${of.length} of`} ${nodes.length}`}
            …
          </button>
        ))}
    </>
  );
}

/** How far the servers are with an order. */
interface Progress {
  readonly reason: string;
  /** What became of each node. */
  readonly done: readonly string[];
  readonly problems: readonly string[];
  /** Why the server asks back; empty where it does not. */
  readonly question: string;
  readonly isBusy: boolean;
}

function ask(order: Order, nodes: readonly string[], drained: readonly Drain[]): void {
  // Kept outside of the dialog, which closes while somebody signs in.
  const progress = signal<Progress>({ reason: "", done: [], problems: [], question: "", isBusy: false });
  void showToOperator(() => (
    <DrainDialog order={order} nodes={nodes} drained={drained} progress={progress} />
  ));
}

async function send(
  order: Order,
  nodes: readonly string[],
  body: object,
  progress: Signal<Progress>,
): Promise<void> {
  const done: string[] = [];
  const problems: string[] = [];
  let question = "";
  for (const [index, node] of nodes.entries())
    try {
      const others = order === "drain" ? { others: nodes.slice(index + 1) } : {};
      const path = `v1/nodes/${encodeURIComponent(node)}/${order}`;
      const answer = await change<DrainAnswer>("POST", path, { ...body, ...others });
      ordered.value = new Map(ordered.value).set(node, answer.drain);
      done.push(nameBefore(node, nodes) + drainAnswerText(answer, order, timeText));
    } catch (error) {
      const text = error instanceof Error ? error.message : String(error);
      const { status = 0, code = "" } = error instanceof Refusal ? error : {};
      if (code === "MANY_DRAINED") question = text;
      else problems.push(nameBefore(node, nodes) + text);
      // The others would fare the same.
      if (question !== "" || ![404, 409].includes(status)) break;
    }
  progress.value = { ...progress.value, done, problems, question, isBusy: false };
}

function nameBefore(node: string, nodes: readonly string[]): string {
  return nodes.length === 1 ? "" : `${node}: `;
}

function DrainDialog(props: {
  order: Order;
  nodes: readonly string[];
  drained: readonly Drain[];
  progress: Signal<Progress>;
}): JSX.Element {
  const { order, nodes, drained, progress } = props;
  const { reason, done, problems, question, isBusy } = progress.value;
  const [first = ""] = nodes;
  const submit = (given: Entered): void => {
    if (isBusy) return;
    if (given.by !== undefined) keepName(given.by);
    const why = given.reason ?? reason;
    progress.value = { ...progress.value, reason: why, isBusy: true };
    const body = order === "drain" ? { by: myName(), reason: why, confirmed: question !== "" } : {};
    void send(order, nodes, body, progress);
  };
  return (
    <Dialog title={`${verbs[order]} ${nodes.length === 1 ? first : counted(nodes.length, "node")}`}>
      {nodes.length > 1 && done.length === 0 && <p>{nodes.join(", ")}</p>}
      <div role="status">
        {done.map((text) => (
          <p key={text}>{text}</p>
        ))}
        {isBusy && <p class="dim">Contacting the scheduler…</p>}
      </div>
      <div role="alert" class={question === "" ? "critical" : ""}>
        {problems.map((text) => (
          <p key={text}>{text}</p>
        ))}
        {question !== "" && <p>{question} Drain anyway?</p>}
      </div>
      {done.length > 0 && question === "" ? (
        <EndButton name="Done" />
      ) : (
        <Form onSend={submit}>
          {question === "" && order === "drain" && (
            <>
              <p class="dim">No new jobs will be scheduled. Running jobs continue.</p>
              <label>
                Reason
                <input name="reason" value={reason} required maxLength={200} autofocus />
              </label>
              <NameField />
            </>
          )}
          {order === "undrain" && (
            <p>
              {drainsText(nodes, drained, timeText)} Return {nodes.length === 1 ? "it" : "them"} to service?
            </p>
          )}
          <div class="acts">
            <button type="submit" class={question === "" ? "main" : ""}>
              {verbs[order]}
              {question !== "" && " anyway"}
            </button>
            {question !== "" && <EndButton name="Cancel" />}
          </div>
        </Form>
      )}
    </Dialog>
  );
}

/** It has the focus, so that Enter changes nothing more. */
function EndButton({ name }: { name: string }): JSX.Element {
  return (
    <button type="button" class="main" onClick={close} ref={focus}>
      {name}
    </button>
  );
}
