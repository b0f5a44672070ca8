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
  /** @param confirmed The operator has accepted the server's warning. */
  readonly send: (entered: Entered, confirmed: boolean) => Promise<unknown>;
}

/** Explains one request and sends it. The dialog closes on success, and otherwise shows the server's reason. */
export function openRequestDialog({ title, verb, explanation, fields, send }: OperatorRequest): void {
  // Kept outside the dialog, which closes during sign-in.
  const isBusy = signal(false);
  const problem = signal("");
  const needsConfirmation = signal(false);
  const submit = async (entered: Entered): Promise<void> => {
    if (isBusy.value) return;
    if (entered.by !== undefined) keepName(entered.by);
    isBusy.value = true;
    problem.value = "";
    try {
      await send(entered, needsConfirmation.value);
      close();
    } catch (error) {
      problem.value = (error as Error).message;
      needsConfirmation.value = error instanceof Refusal && error.code === "MANY_DRAINED";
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
        {fields.includes("by") && <NameField />}
        <p role="alert" class="critical">
          <Advice text={problem.value} />
        </p>
        <div class="acts">
          <button type="submit" class={needsConfirmation.value ? "" : "main"}>
            {verb}
            {needsConfirmation.value && " anyway"}
          </button>
          {needsConfirmation.value && (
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
