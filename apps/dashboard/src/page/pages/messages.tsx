import { type ReceiverList, type ReceiverRow, signs } from "@ringrift/protocol";
import type { JSX } from "preact";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { StepText } from "../home/steps.tsx";
import { home } from "../live.ts";
import { type Column, Table } from "../table.tsx";
import { Page } from "./page.tsx";

const states = {
  works: ["ok", "works"],
  fails: ["critical", "fails"],
  off: ["unknown", "off: the Alertmanager sends"],
  unknown: ["unknown", "nothing was sent yet"],
} as const;

const columns: readonly Column<ReceiverRow>[] = [
  { name: "Receiver", value: ({ name }) => name },
  {
    name: "State",
    value: ({ state }) => state,
    show: ({ state }) => (
      <span class={states[state][0]}>
        <span aria-hidden="true">{signs[states[state][0]]}</span> {states[state][1]}
      </span>
    ),
  },
  { name: "Gets", value: ({ severity }) => (severity === "critical" ? "critical alerts" : "all alerts") },
  { name: "Last answer", value: ({ answer }) => answer, isText: true },
];

/** Who gets messages, whether they arrive, and how to add a receiver. */
export function MessagesPage(): JSX.Element {
  const answer = useAnswer<ReceiverList>("v1/receivers", 5);
  const step = home.value?.steps.find(({ name }) => name === "message");
  return (
    <>
      <Page title="Messages" answer={answer}>
        {answer.value?.receivers.length === 0 ? (
          <p>Nobody gets messages about alerts yet.</p>
        ) : (
          <Table
            isPart
            label="receivers"
            columns={columns}
            rows={answer.value?.receivers ?? []}
            keyOf={({ name }) => name}
            empty=""
          />
        )}
      </Page>
      {step !== undefined && (
        <section class="card" aria-labelledby="add">
          <h2 id="add">Add a receiver</h2>
          <StepText step={step} />
          <p class="dim">
            <Advice text="`ringrift notify --help` lists all types: Teams, Discord, ntfy, PagerDuty, Alertmanager and more." />
          </p>
        </section>
      )}
    </>
  );
}
