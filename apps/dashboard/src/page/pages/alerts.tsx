import { type AlertList, type AlertRow, toldText } from "@ringrift/protocol";
import type { JSX } from "preact";
import { nodeLink, setQuery, view } from "../address.ts";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { ClusterOrJob } from "../job/cluster-or-job.tsx";
import { now } from "../live.ts";
import { RespondButtons } from "../respond.tsx";
import { Sign } from "../sign.tsx";
import { type Column, Table } from "../table.tsx";
import { span, timeText } from "../words.ts";
import { Page } from "./page.tsx";
import { Silences } from "./silences.tsx";

const pasts: Readonly<Record<string, number>> = {
  "24 hours": 86_400,
  "7 days": 604_800,
  "30 days": 2_592_000,
};

const columns: readonly Column<AlertRow>[] = [
  {
    name: "Severity",
    value: ({ severity }) => severity,
    show: (alert) => (
      <>
        <Sign
          tone={alert.state === "resolved" ? "ok" : alert.severity === "info" ? "unknown" : alert.severity}
        />{" "}
        {alert.severity}
      </>
    ),
    choice: true,
  },
  {
    name: "Node",
    value: ({ node }) => node ?? "cluster",
    show: ({ node, subject }) =>
      node === null ? <ClusterOrJob subject={subject} /> : <a href={nodeLink(node)}>{node}</a>,
  },
  {
    name: "What",
    isText: true,
    value: ({ summary, action }) => `${summary} ${action}`,
    show: (alert) => (
      <>
        {alert.summary}
        {alert.state !== "resolved" && (
          <div class="dim">
            <Advice text={alert.action} /> {toldText(alert, now.value)}
          </div>
        )}
      </>
    ),
  },
  { name: "State", value: stateText, choice: true },
  { name: "Since", value: ({ since }) => since, show: ({ since }) => timeText(since) },
  {
    name: "Lasted",
    value: ({ since, resolvedAt }) => (resolvedAt ?? now.value) - since,
    show: ({ since, resolvedAt }) => span(since, resolvedAt ?? now.value),
  },
  {
    name: "Answer",
    value: ({ acknowledged, silenced }) => acknowledged?.by ?? silenced?.by ?? "",
    show: (alert) =>
      alert.state === "resolved" ? null : (
        <div class="acts">
          <RespondButtons
            to={{ alerts: [alert.id], node: alert.node, kind: alert.kind, summary: alert.summary }}
            isHandled={alert.acknowledged !== null}
          />
        </div>
      ),
  },
];

function stateText({ state, acknowledged, silenced }: AlertRow): string {
  if (state === "resolved") return "over";
  return acknowledged === null ? (silenced === null ? "open" : "silenced") : "acknowledged";
}

export function AlertsPage(): JSX.Element {
  const { past = "" } = view.value.query;
  const seconds = pasts[past];
  // Asked for in whole hours, so that the question stays the same for a while.
  const since = seconds === undefined ? "" : `?since=${Math.floor(now.value / 3600) * 3600 - seconds}`;
  const answer = useAnswer<AlertList>(`v1/alerts${since}`, 2);
  return (
    <>
      <Page title="Alerts" answer={answer}>
        <label class="inline">
          Past ones{" "}
          <select value={past} onChange={(event) => setQuery({ past: event.currentTarget.value })}>
            <option value="">none</option>
            {Object.keys(pasts).map((name) => (
              <option key={name}>{name}</option>
            ))}
          </select>
        </label>
        <AlertsTable alerts={answer.value?.alerts ?? []} />
      </Page>
      <Silences />
    </>
  );
}

function AlertsTable({ alerts }: { alerts: readonly AlertRow[] }): JSX.Element {
  return (
    <Table label="alerts" columns={columns} rows={alerts} keyOf={({ id }) => id} empty="No alert is open." />
  );
}
