import { bandwidthText, gpuSpeedText, outcomeLabels, validationText } from "@ringrift/presentation/internal";
import type {
  EventList,
  GpuResult,
  LiveHost,
  TestResult,
  Validation,
  ValidationOutcome,
} from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { Problem } from "../form.tsx";
import { Incomplete } from "../incomplete.tsx";
import { dataTime } from "../live.ts";
import { outcomeTones, Sign } from "../sign.tsx";
import { type Column, Table } from "../table.tsx";
import { span, timeText } from "../words.ts";
import { FabricResults } from "./fabric-results.tsx";

const outcomeColumn: Column<{ readonly outcome: ValidationOutcome }> = {
  name: "Result",
  value: ({ outcome }) => outcome,
  show: ({ outcome }) => <span class={outcomeTones[outcome]}>{outcomeLabels[outcome]}</span>,
};

/** The node's latest validation, and earlier ones from its events. */
export function ValidationCard({
  host,
  latest,
}: {
  host: LiveHost;
  latest: Validation | undefined;
}): JSX.Element | null {
  const path = `v1/events?node=${encodeURIComponent(host.id)}&name=VALIDATION_FINISHED&limit=10`;
  const { value, problem } = useAnswer<EventList>(path, 30, undefined, latest?.id);
  const earlier = (value?.events ?? [])
    .map(({ data }) => data as unknown as Validation)
    .filter(({ id }) => id !== latest?.id)
    .reverse();
  if (latest === undefined && earlier.length === 0) return null;
  return (
    <section class="card validation" aria-labelledby="validation">
      <h2 id="validation">Validation</h2>
      {latest && (
        <>
          <p role="status">
            <b>
              {latest.result === null && host.silentSince !== null ? (
                "Progress unknown: the node is not reporting"
              ) : (
                <Status of={latest} />
              )}
            </b>
          </p>
          <Details of={latest} />
          {latest.fabric && <FabricResults key={latest.id} own={latest} />}
        </>
      )}
      {earlier.length > 0 && <h3>Earlier results</h3>}
      {earlier.map((each) => (
        <details key={each.id}>
          <summary>
            <time class="dim">{timeText(each.startedAt)}</time> <Status of={each} />
          </summary>
          <Details of={each} />
        </details>
      ))}
      <Incomplete of={value} />
      {value?.truncated && <p class="dim">Showing the latest 10 results.</p>}
      <Problem text={problem} />
    </section>
  );
}

function Status({ of }: { of: Validation }): JSX.Element {
  return (
    <>
      <Sign tone={of.result === null ? "unknown" : outcomeTones[of.result.outcome]} />{" "}
      <Advice text={validationText(of)} />
    </>
  );
}

function Details({
  of: { id, by, startedAt, finishedAt, progress, fabric, result },
}: {
  of: Validation;
}): JSX.Element {
  const { nextStep = "", bandwidth, tests = [], gpus = [], notes = [] } = result ?? {};
  return (
    <>
      {result === null && progress && (
        <progress aria-label="Completed tests" value={progress.completed} max={progress.total} />
      )}
      <p>
        <Advice text={nextStep} />
      </p>
      <p class="dim">
        Started {timeText(startedAt)}
        {by && ` by ${by}`} · {span(startedAt, finishedAt ?? dataTime.value)}
      </p>
      {bandwidth && <p>All-reduce bandwidth: {bandwidthText(bandwidth)}</p>}
      {notes.map((note) => (
        <p key={note}>Note: {note}</p>
      ))}
      {tests.length > 0 && !fabric?.ports && (
        <Table<TestResult>
          isPart
          label={`tests in validation ${id}`}
          rows={tests}
          keyOf={({ name }) => name}
          empty=""
          columns={[
            { name: "Test", value: ({ name }) => name },
            outcomeColumn,
            { name: "Duration", value: ({ seconds }) => span(0, seconds) },
            {
              name: "Details",
              isText: true,
              value: ({ summary }) => summary,
              show: (test) =>
                [
                  test.summary,
                  ...test.notes.map((note) => `Note: ${note}`),
                  test.nextStep !== nextStep && test.nextStep,
                ].map(
                  (text) =>
                    text && (
                      <div key={text}>
                        <Advice text={text} />
                      </div>
                    ),
                ),
            },
          ]}
        />
      )}
      {gpus.length > 0 && (
        <details open={result?.outcome === "failed"}>
          <summary>Results per GPU</summary>
          <Table<GpuResult>
            isPart
            label={`GPUs in validation ${id}`}
            rows={gpus}
            keyOf={({ index, uuid }) => `${index}${uuid}`}
            empty=""
            columns={[
              { name: "GPU", value: ({ index, uuid }) => `GPU ${index ?? uuid ?? "unknown"}` },
              outcomeColumn,
              ...(gpus.some(gpuSpeedText) ? [{ name: "Speed", value: gpuSpeedText }] : []),
              { name: "Serial number", value: ({ serial }) => serial ?? "unknown" },
              { name: "Details", isText: true, value: ({ summary }) => summary },
            ]}
          />
        </details>
      )}
    </>
  );
}
