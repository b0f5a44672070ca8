import {
  type FaultSection,
  faultHistoryNotes,
  faultSections,
  pastFaultCells,
} from "@ringrift/presentation/internal";
import type { LiveNodePage } from "@ringrift/protocol";
import type { FaultHistory } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useAnswer } from "../ask.ts";
import { Table } from "../table.tsx";
import { dateTimeText } from "../words.ts";
import { GpuInventory } from "./gpu-inventory.tsx";

/** The node's GPUs and past faults. `revision` changes with its alerts. */
export function FaultHistoryCards({ page, revision }: { page: LiveNodePage; revision: string }): JSX.Element {
  const path = `v1/nodes/${encodeURIComponent(page.host.id)}/faults`;
  const { value, problem } = useAnswer<FaultHistory>(path, 60, undefined, revision);
  const sections = value === null ? [] : faultSections(value, dateTimeText);
  return (
    <>
      <GpuInventory page={page} history={value} />
      <section class="card fault-history" aria-labelledby="fault-history">
        <div class="head">
          <h2 id="fault-history">Fault history</h2>
          {value && <span class="dim">since {dateTimeText(value.since)}</span>}
        </div>
        {(value === null || problem !== "") && <p class="dim">{problem || "Loading…"}</p>}
        {value &&
          faultHistoryNotes(value).map((note) => (
            <p key={note} class="warning">
              {note}
            </p>
          ))}
        {value && sections.length === 0 && <p class="dim">No faults recorded.</p>}
        {sections.map((section) => (
          <Section key={section.title + section.details[0]} {...section} />
        ))}
      </section>
    </>
  );
}

function Section({ title, details, faults, faultCount }: FaultSection): JSX.Element {
  return (
    <div>
      <h3>{title}</h3>
      {details.map((line) => (
        <p key={line} class="dim">
          {line}
        </p>
      ))}
      {faults.length > 0 && (
        <Table
          isPart
          label={`Faults: ${title}`}
          rows={faults}
          pageSize={5}
          keyOf={({ alertId }) => alertId}
          empty=""
          columns={[
            { name: "Started", value: ({ since }) => dateTimeText(since) },
            { name: "Duration", value: (fault) => pastFaultCells(fault).duration },
            { name: "Driver", value: ({ driver }) => driver },
            { name: "Fault", value: (fault) => pastFaultCells(fault).summary, isText: true },
          ]}
        />
      )}
      {faultCount > faults.length && (
        <p class="dim">
          Only the latest {faults.length} of {faultCount} faults are listed.
        </p>
      )}
    </div>
  );
}
