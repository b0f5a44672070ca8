import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { getCsv, Refusal } from "./ask.ts";
import { Problem } from "./form.tsx";

/** Downloads a CSV file. A plain link would save an error or a proxy's sign-in page as the file. */
export function DownloadButton(props: { path: string; name: string; label: string }): JSX.Element {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState("");
  const download = async (): Promise<void> => {
    if (isBusy) return;
    setBusy(true);
    setProblem("");
    try {
      const href = URL.createObjectURL(await getCsv(props.path));
      Object.assign(document.createElement("a"), { href, download: props.name }).click();
      setTimeout(() => URL.revokeObjectURL(href), 60_000);
    } catch (error) {
      setProblem(
        `Failed to download the CSV file. ${error instanceof Refusal ? error.message : "The server is unreachable."}`,
      );
    }
    setBusy(false);
  };
  return (
    <>
      <button type="button" aria-disabled={isBusy} onClick={download}>
        {isBusy ? "Downloading…" : props.label}
      </button>
      {problem !== "" && <Problem text={problem} />}
    </>
  );
}
