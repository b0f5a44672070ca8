import {
  amountText,
  costText,
  lostWorkText,
  shareText,
  usageHints,
  usageLabel,
} from "@ringrift/presentation/internal";
import { capitalized, type Usage, type UsageAmounts, type UsageClass } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { count } from "../words.ts";

/** Also serves as the chart's legend. */
export function ClassTotals(props: {
  usage: Usage;
  total: UsageAmounts;
  classes: readonly UsageClass[];
}): JSX.Element {
  const { usage, total, classes } = props;
  const cells = (hours: number): JSX.Element => (
    <>
      <td>{amountText(hours)}</td>
      <td>{shareText(hours, total.gpuHours)}</td>
      {usage.price !== null && <td>{costText(hours * usage.price)}</td>}
    </>
  );
  return (
    <table class="usage-totals" aria-label="GPU-hours by class">
      <thead>
        <tr>
          <th>Class</th>
          <th>GPU-hours</th>
          <th>Share</th>
          {usage.price !== null && <th>Cost</th>}
        </tr>
      </thead>
      <tbody>
        {classes.map((name) => (
          <tr key={name}>
            <td>
              <span data-class={name} />
              {usageLabel(name, usage.notes)}
            </td>
            {cells(total.hours[name])}
          </tr>
        ))}
      </tbody>
      <tfoot>
        <tr>
          <td>Total</td>
          {cells(total.gpuHours)}
        </tr>
      </tfoot>
    </table>
  );
}

export function LostWorkTotals({ usage: { lostWork, price } }: { usage: Usage }): JSX.Element {
  if (lostWork.length === 0) return <p class="dim">No job failures were recorded in this period.</p>;
  return (
    <div>
      <table class="usage-totals" aria-label="Lost work by verdict">
        <thead>
          <tr>
            <th>Verdict</th>
            <th>Failures</th>
            <th>GPU-hours lost</th>
            {price !== null && <th>Cost</th>}
          </tr>
        </thead>
        <tbody>
          {lostWork.map((lost) => (
            <tr key={lost.verdict}>
              <td>{capitalized(lost.verdict)}</td>
              <td>{count(lost.failedJobs)}</td>
              <td>{lostWorkText(lost)}</td>
              {price !== null && <td>{lostWorkText(lost, price)}</td>}
            </tr>
          ))}
        </tbody>
      </table>
      <p class="dim">
        {usageHints.lostWork}{" "}
        {lostWork.some(({ withoutCheckpoint }) => withoutCheckpoint > 0) && usageHints.checkpoints}
      </p>
    </div>
  );
}
