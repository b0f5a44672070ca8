import { type Signal, signal } from "@preact/signals";
import { drainsText, loadUndrainWarnings } from "@ringrift/presentation/internal";
import type { Drain, NodeList } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { go, nodeLink } from "../address.ts";
import { getAsOperator } from "../ask.ts";
import { close, Dialog } from "../dialog.tsx";
import { type Entered, Form, focus } from "../form.tsx";
import { keepName, myName, NameField, silenceDurations } from "../respond.tsx";
import { showToOperator } from "../sign-in.tsx";
import { counted, timeText } from "../words.ts";
import { actionVerbs, drainedOf, type NodeAction, noResults, type Results, runAction } from "./requests.ts";

interface Progress extends Results {
  readonly entered: Entered;
  readonly isBusy: boolean;
  readonly drains: readonly Drain[];
  /** Null while they are loading. */
  readonly warnings: readonly string[] | null;
}

interface Props {
  readonly action: NodeAction;
  readonly nodes: readonly string[];
  readonly durations: ReturnType<typeof silenceDurations>;
  readonly progress: Signal<Progress>;
}

const maxListed = 40;
const explanations = {
  drain:
    "No new jobs will be scheduled until you undrain. Running jobs continue. This takes over an automatic drain, and cancels a repair.",
  silence: "Mutes all notifications for these nodes. Alerts remain visible, and jobs can still be scheduled.",
  repair:
    "Drains each node, waits for its jobs to finish, saves a support bundle, reboots it once and validates it. A pass returns it to service, unless it was already drained manually.",
  fabric:
    "Measures the RDMA bandwidth between pairs of these nodes, per rail and direction. Requires at least 3 idle nodes, which must be drained if they have a scheduler.",
} as const;

export function openActionDialog(action: NodeAction, nodes: readonly string[]): void {
  // Kept outside of the dialog, which closes during a sign-in.
  const progress = signal<Progress>({
    ...noResults,
    entered: {},
    isBusy: false,
    drains: [],
    warnings: action === "undrain" ? null : [],
  });
  const props = { action, nodes, progress, durations: silenceDurations() };
  if (action === "undrain") void loadWarnings(props);
  void showToOperator(() => <ActionDialog {...props} />);
}

async function loadWarnings({ nodes, progress }: Props): Promise<void> {
  try {
    const list = await getAsOperator<NodeList>("v1/nodes");
    const drains = drainedOf(nodes, list.drains);
    const warnings = await loadUndrainWarnings(nodes, { ...list, drains }, (query) =>
      getAsOperator<AlertList>(`v1/alerts${query}`),
    );
    progress.value = { ...progress.value, drains, warnings };
  } catch (error) {
    progress.value = {
      ...progress.value,
      warnings: [`Failed to check for open faults: ${(error as Error).message}`],
    };
  }
}

async function submit({ action, nodes, progress }: Props, given: Entered): Promise<void> {
  const before = progress.value;
  if (before.isBusy) return;
  if (given.by !== undefined) keepName(given.by);
  const entered = { ...before.entered, ...given };
  const { reason = "", silence = "" } = entered;
  const request = {
    action,
    nodes,
    by: myName(),
    reason,
    silenceSeconds: Number(silence),
    confirmed: before.question !== "",
  };
  progress.value = { ...before, ...noResults, entered, isBusy: true };
  for await (const { done = [], problems = [], question = "", progressNode = "" } of runAction(request)) {
    const last: Progress = progress.value;
    progress.value = {
      ...last,
      done: [...last.done, ...done],
      problems: [...last.problems, ...problems],
      question,
      progressNode,
    };
  }
  progress.value = { ...progress.value, isBusy: false };
}

function ActionDialog(props: Props): JSX.Element {
  const { action, nodes, progress } = props;
  const { done, problems, question, isBusy, warnings, progressNode } = progress.value;
  const verb = actionVerbs[action];
  const isWaiting = isBusy || warnings === null;
  const isFinished = done.length > 0 && question === "";
  const more = nodes.length > maxListed ? ` and ${nodes.length - maxListed} more` : "";
  return (
    <Dialog
      title={`${verb}${action === "fabric" ? " of" : ""} ${nodes.length === 1 ? nodes[0] : counted(nodes.length, "node")}`}
    >
      {nodes.length > 1 && !isFinished && <p>{nodes.slice(0, maxListed).join(", ") + more}</p>}
      <div role="status">
        {done.map((text) => (
          <p key={text}>{text}</p>
        ))}
        {isWaiting && <p class="dim">{isBusy ? "In progress…" : "Checking for open faults…"}</p>}
      </div>
      <div role="alert">
        {[...(isFinished ? [] : (warnings ?? [])), ...problems].map((text) => (
          <p key={text} class="critical">
            {text}
          </p>
        ))}
        {question !== "" && (
          <p>
            {question} {verb} anyway?
          </p>
        )}
      </div>
      {!isWaiting &&
        (isFinished ? (
          <CloseButton name={progressNode ? "View progress" : "Done"} node={progressNode} />
        ) : (
          <ActionForm {...props} />
        ))}
    </Dialog>
  );
}

function ActionForm(props: Props): JSX.Element {
  const { action, nodes, progress } = props;
  const { question, warnings, drains, entered } = progress.value;
  const isRisky = question !== "" || warnings?.length !== 0;
  return (
    <Form onSend={(given) => submit(props, given)}>
      {action === "undrain" && (
        <p>
          {drainsText(nodes, drains, timeText)} Return {nodes.length === 1 ? "it" : "them"} to service?
        </p>
      )}
      {action !== "undrain" && question === "" && (
        <>
          <p class="dim">{explanations[action]}</p>
          {action !== "fabric" && (
            <label>
              Reason
              <input
                name="reason"
                defaultValue={entered.reason ?? ""}
                required={action !== "silence"}
                maxLength={200}
                autofocus
                ref={focus}
              />
            </label>
          )}
          <NameField />
          {(action === "drain" || action === "silence") && <SilenceField {...props} />}
        </>
      )}
      <div class="acts">
        <button type="submit" class={isRisky ? "" : "main"}>
          {actionVerbs[action]}
          {isRisky && " anyway"}
        </button>
        {isRisky && <CloseButton name="Cancel" />}
      </div>
    </Form>
  );
}

function SilenceField({ action, durations, progress }: Props): JSX.Element {
  return (
    <label>
      {action === "drain" ? "Silence notifications while drained" : "Duration"}
      <select name="silence">
        {action === "drain" && <option value="0">No silence</option>}
        {durations.map(([text, seconds]) => (
          <option key={text} value={seconds} selected={progress.value.entered.silence === String(seconds)}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

/** It has the focus, so that Enter changes nothing more. */
function CloseButton({ name, node = "" }: { name: string; node?: string }): JSX.Element {
  const leave = (): void => {
    close();
    if (node !== "") go(nodeLink(node));
  };
  return (
    <button type="button" class="main" onClick={leave} ref={focus}>
      {name}
    </button>
  );
}
