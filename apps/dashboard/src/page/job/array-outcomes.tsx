import { amountText, taskGroupState } from "@ringrift/presentation/internal";
import type { JobArray } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { link } from "../address.ts";
import { Sign } from "../sign.tsx";
import { type Column, Table } from "../table.tsx";

const columns: readonly Column<JobArray["groups"][number]>[] = [
  {
    name: "State",
    value: (group) => taskGroupState(group).text,
    show: (group) => (
      <span>
        <Sign tone={taskGroupState(group).tone} /> {taskGroupState(group).text}
      </span>
    ),
  },
  { name: "Tasks", value: ({ tasks }) => amountText(tasks) },
  { name: "Cause", value: ({ cause }) => cause, isText: true },
  {
    name: "Examples",
    value: ({ examples }) => examples.join(),
    show: ({ examples }) => (
      <span>
        {examples.map((task, index) => (
          <span key={task}>
            {index > 0 && ", "}
            <a href={link(["jobs", task])}>{task}</a>
          </span>
        ))}
      </span>
    ),
  },
];

export function ArrayOutcomes({ array }: { array: JobArray }): JSX.Element {
  return (
    <section class="card" aria-labelledby="outcomes">
      <h2 id="outcomes">Tasks by outcome</h2>
      <Table
        isPart
        label="outcomes"
        columns={columns}
        rows={array.groups}
        keyOf={({ examples }) => examples.join()}
        empty=""
      />
    </section>
  );
}
