import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { Advice } from "../advice.tsx";
import { change } from "../ask.ts";
import { close, Dialog } from "../dialog.tsx";
import { type Entered, Form } from "../form.tsx";
import { keepName, NameField } from "../respond.tsx";
import { showToOperator } from "../sign-in.tsx";

/** One button for both actions, so that it keeps the focus when the validation starts. */
export function ValidateButton({ node, isRunning }: { node: string; isRunning: boolean }): JSX.Element {
  const verb = isRunning ? "Abort validation" : "Validate";
  const open = (): void => {
    // Kept outside the dialog, which closes during sign-in.
    const isBusy = signal(false);
    const problem = signal("");
    const send = async ({ by = "" }: Entered): Promise<void> => {
      if (isBusy.value) return;
      keepName(by);
      isBusy.value = true;
      problem.value = "";
      try {
        await change("POST", `v1/nodes/${encodeURIComponent(node)}/validate${isRunning ? "/abort" : ""}`, {
          by,
        });
        close();
      } catch (error) {
        problem.value = (error as Error).message;
      }
      isBusy.value = false;
    };
    void showToOperator(() => (
      <Dialog title={`${verb}${isRunning ? " of" : ""} ${node}`}>
        <Form onSend={send}>
          <p class="dim">
            {isRunning
              ? "Stops the tests. An automatic repair also stops, and leaves the node drained."
              : "Runs GPU load tests, which take several minutes. The node must be idle and, under a scheduler, drained."}
          </p>
          <NameField />
          <p role="alert" class="critical">
            <Advice text={problem.value} />
          </p>
          <div class="acts">
            <button type="submit" class="main">
              {verb}
            </button>
            <span role="status" class="dim">
              {isBusy.value && "Contacting the node…"}
            </span>
          </div>
        </Form>
      </Dialog>
    ));
  };
  return (
    <button type="button" onClick={open}>
      {verb}…
    </button>
  );
}
