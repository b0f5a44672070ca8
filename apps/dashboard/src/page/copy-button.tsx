import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { typed } from "./advice.tsx";
import { Dialog, show } from "./dialog.tsx";

/** Copies a command. Browsers allow that only to pages of HTTPS and of this machine; elsewhere it is shown to be copied by hand. */
function CopyButton({ command }: { command: string }): JSX.Element {
  const [isCopied, setCopied] = useState(false);
  const copy = async (): Promise<void> => {
    try {
      await navigator.clipboard.writeText(command);
      setCopied(true);
      setTimeout(() => setCopied(false), 2000);
    } catch {
      show(() => (
        <Dialog title="Command">
          <textarea readOnly rows={3} onFocus={(event) => event.currentTarget.select()} aria-label="Command">
            {command}
          </textarea>
        </Dialog>
      ));
    }
  };
  return (
    <button type="button" onClick={copy} title="Copy command">
      {isCopied ? "Copied" : "Copy"}
    </button>
  );
}

/** A command on a line of its own, to be copied. */
export function CommandLine({ command, label = "" }: { command: string; label?: string }): JSX.Element {
  return (
    <>
      {label !== "" && <small class="dim label">{label}</small>}
      <div class="command">
        <code>{typed(command)}</code>
        <CopyButton command={typed(command)} />
      </div>
    </>
  );
}
