import type { AuditEntry, AuditList } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { Sign } from "../sign.tsx";
import { lacksRole, readSession, SignInForm, session } from "../sign-in.tsx";
import { type Column, Table } from "../table.tsx";
import { count, dateTimeText, timeText } from "../words.ts";
import { Page } from "./page.tsx";

const title = "Audit log";
const tones = { succeeded: "ok", failed: "warning", denied: "critical", unknown: "unknown" } as const;

const columns: readonly Column<AuditEntry>[] = [
  {
    name: "Time",
    value: ({ at }) => at,
    show: ({ at }) => <time title={dateTimeText(at, "second")}>{timeText(at)}</time>,
  },
  {
    name: "User",
    value: ({ actor }) => (actor === null ? "-" : `${actor.name}${actor.via === "proxy" ? " (SSO)" : ""}`),
    choice: true,
  },
  { name: "Address", value: ({ address }) => address },
  { name: "Category", value: ({ category }) => category, choice: true },
  {
    name: "Outcome",
    value: ({ outcome }) => outcome,
    show: ({ outcome }) => (
      <>
        <Sign tone={tones[outcome]} /> {outcome}
      </>
    ),
  },
  { name: "Action", value: ({ summary }) => summary, isText: true },
];

export function AuditPage(): JSX.Element {
  if (session.value !== null && !lacksRole("viewer")) return <Entries />;
  return (
    <Page title={title} answer={{ value: session.value, problem: "" }}>
      <p>Sign in to see who changed what.</p>
      <SignInForm needs="viewer" />
    </Page>
  );
}

const useCategory = (category: string, limit: number) =>
  useAnswer<AuditList>(`v1/audit?category=${category}&limit=${limit}`);

/** Each category is fetched separately, so that refusals cannot push changes off the page. */
function Entries(): JSX.Element {
  const changes = useCategory("change", 1000);
  const answers = [
    changes,
    useCategory("node", 200),
    useCategory("session", 200),
    useCategory("refusal", 200),
  ];
  useEffect(() => void readSession(), [changes.problem]);
  const lists = answers.flatMap(({ value }) => value ?? []);
  const entries = lists.flatMap((list) => list.entries).sort((a, b) => b.at - a.at);
  const total = lists.reduce((sum, list) => sum + list.total, 0);
  return (
    <Page title={title} answer={answers.find(({ value }) => value === null) ?? changes}>
      {[...new Set(lists.flatMap(({ warnings }) => warnings))].map((warning) => (
        <p key={warning} class="say">
          {warning}
        </p>
      ))}
      {total > entries.length && (
        <p class="dim">
          <Advice
            text={`Showing ${count(entries.length)} of ${count(total)} entries: the latest of each category. To search all of them, run \`ringrift audit --search TEXT\``}
          />
        </p>
      )}
      <Table
        label="audit entries"
        columns={columns}
        rows={entries}
        keyOf={({ category, source, seq }) => `${category} ${source} ${seq}`}
        empty="No audit entries yet."
      />
    </Page>
  );
}
