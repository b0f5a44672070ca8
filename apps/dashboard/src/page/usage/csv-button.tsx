import type { Usage } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { DownloadButton } from "../download-button.tsx";

/** Exports the displayed period. */
export function CsvButton({ usage, by }: { usage: Usage; by: Usage["by"] }): JSX.Element {
  const { from, to, price, stepSeconds: step } = usage;
  // Rounding would drop a first or last step that is only partly recorded.
  const query = `from=${from - (from % step)}&to=${Math.ceil(to / step) * step}${by === null ? "" : `&by=${by}`}${price === null ? "" : `&price=${price}`}`;
  const period = [from, to].map((at) => new Date(at * 1000).toISOString().replace(/:(\d+):.*/, "$1Z"));
  const name = `gpu-usage-${by === null ? "" : `by-${by}-`}${period.join("-to-")}.csv`;
  return <DownloadButton path={`v1/usage.csv?${query}`} name={name} label="Download CSV" />;
}
