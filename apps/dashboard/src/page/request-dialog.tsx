import { signal } from "@preact/signals";
import { Advice } from "./advice.tsx";
import { Refusal } from "./ask.ts";
import { close, Dialog } from "./dialog.tsx";
import { type Entered, Form, focus } from "./form.tsx";
import { keepName, NameField } from "./respond.tsx";
import { showToOperator } from "./sign-in.tsx";

interface OperatorRequest {
  readonly title: string;
  readonly verb: string;
  readonly explanation: string;
  readonly fields: readonly ("reason" | "by")[];
  /** The choices for `duration`, in seconds. The first is the default. */
  readonly durations?: readonly (readonly [label: string, seconds: number])[];
  readonly send: (entered: Entered, consent: Consent) => Promise<unknown>;
}

/** The server's objections that the operator has seen and accepted. */
interface Consent {
  readonly confirmed?: true;
  readonly overrideHolds?: readonly string[];
}

/** Explains one request and sends it. The dialog closes on success, and otherwise shows the server's reason. */
export function openRequestDialog({
  title,
  verb,
  explanation,
  fields,
  durations,
  send,
}: OperatorRequest): void {
  // Kept outside the dialog, which closes during sign-in.
  const isBusy = signal(false);
  const problem = signal("");
  /** The button's label while it overrules an objection. */
  const overrule = signal("");
  let consent: Consent = {};
  const submit = async (entered: Entered): Promise<void> => {
    if (isBusy.value) return;
    if (entered.by !== undefined) keepName(entered.by);
    isBusy.value = true;
    problem.value = "";
    try {
      await send(entered, consent);
      close();
    } catch (error) {
      problem.value = (error as Error).message;
      const { code = "", hold = "" } = error instanceof Refusal ? error : {};
      if (hold !== "") [consent, overrule.value] = [{ overrideHolds: [hold] }, "Override hold and reboot"];
      else if (code === "MANY_DRAINED")
        [consent, overrule.value] = [{ ...consent, confirmed: true }, `${verb} anyway`];
      else [consent, overrule.value] = [{}, ""];
    }
    isBusy.value = false;
  };
  void showToOperator(() => (
    <Dialog title={title}>
      <Form onSend={submit}>
        <p class="dim">{explanation}</p>
        {fields.includes("reason") && (
          <label>
            Reason (optional)
            <input name="reason" maxLength={200} autofocus />
          </label>
        )}
        {durations && (
          <label>
            Duration
            <select name="duration">
              {durations.map(([label, seconds]) => (
                <option key={label} value={seconds}>
                  {label}
                </option>
              ))}
            </select>
          </label>
        )}
        {fields.includes("by") && <NameField />}
        <p role="alert" class="critical">
          <Advice text={problem.value} />
        </p>
        <div class="acts">
          <button type="submit" class={overrule.value ? "" : "main"}>
            {overrule.value || verb}
          </button>
          {overrule.value !== "" && (
            <button type="button" class="main" onClick={close} ref={focus}>
              Cancel
            </button>
          )}
          <span role="status" class="dim">
            {isBusy.value && "Sending the request…"}
          </span>
        </div>
      </Form>
    </Dialog>
  ));
}
