import type { Usage } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { getCsv, Refusal } from "../ask.ts";
import { Problem } from "../form.tsx";

/** Exports the displayed period. A plain link would save an error or a proxy's sign-in page as the file. */
export function CsvButton({
  usage: { from, to, price, stepSeconds: step },
  by,
}: {
  usage: Usage;
  by: Usage["by"];
}): JSX.Element {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState("");
  const download = async (): Promise<void> => {
    if (isBusy) return;
    setBusy(true);
    setProblem("");
    try {
      // Rounding would drop a first or last step that is only partly recorded.
      const query = `from=${from - (from % step)}&to=${Math.ceil(to / step) * step}${by === null ? "" : `&by=${by}`}${price === null ? "" : `&price=${price}`}`;
      const href = URL.createObjectURL(await getCsv(`v1/usage.csv?${query}`));
      const period = [from, to]
        .map((at) => new Date(at * 1000).toISOString().replace(/:(\d+):.*/, "$1Z"))
        .join("-to-");
      Object.assign(document.createElement("a"), {
        href,
        download: `gpu-usage-${by === null ? "" : `by-${by}-`}${period}.csv`,
      }).click();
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
        {isBusy ? "Downloading…" : "Download CSV"}
      </button>
      {problem !== "" && <Problem text={problem} />}
    </>
  );
}
