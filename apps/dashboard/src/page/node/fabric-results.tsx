import {
  type FabricRow,
  fabricLegend,
  fabricMatrix,
  outcomeLabels,
  signs,
} from "@ringrift/presentation/internal";
import type { Validation, ValidationList } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { nodeLink } from "../address.ts";
import { Advice } from "../advice.tsx";
import { useAnswer } from "../ask.ts";
import { Loading, Problem } from "../form.tsx";
import { outcomeTones, Sign } from "../sign.tsx";
import { type Column, Table } from "../table.tsx";

/** The matrix of all nodes whose latest validation belongs to the same fabric test as `own`. */
export function FabricResults({ own: { fabric, result } }: { own: Validation }): JSX.Element {
  const [seconds, setSeconds] = useState(2);
  const { value, problem } = useAnswer<ValidationList>("v1/validations", seconds, undefined, result?.outcome);
  const listed = value?.validations ?? [];
  const { status, rails, rows, paths, findings, steps } = useMemo(() => {
    const members = listed.filter(({ validation }) => validation.fabric?.run === fabric?.run);
    const silent = "The node is not reporting.";
    return fabricMatrix(
      members.map((one) => ({ ...one, error: one.isConnected || one.validation.result ? null : silent })),
    );
  }, [value]);
  if (rows.length === 0) return <Loading problem={problem} />;
  // The list has up to 3 kB per node.
  const isFinished = rows.every(({ outcome }) => outcome !== null);
  setSeconds(isFinished ? 30 : Math.max(2, Math.round(listed.length / 200)));
  const columns: readonly Column<FabricRow>[] = [
    { name: "Node", value: ({ node }) => node, show: ({ node }) => <a href={nodeLink(node)}>{node}</a> },
    { name: "Result", value: ({ outcome }) => (outcome === null ? "Running" : outcomeLabels[outcome]) },
    ...rails.map(railColumn),
    {
      name: "Details",
      isText: true,
      value: (row) => row.reason || null,
      show: (row) => <Advice text={row.reason} />,
    },
  ];
  return (
    <section class="fabric" aria-labelledby="fabric">
      <h3 id="fabric">Fabric test</h3>
      <p role="status">{status}</p>
      <div class="warning">
        <Texts title={`${signs.warning} Slow paths between good ports`} texts={paths} />
      </div>
      <Table
        isPart
        label="nodes by rail"
        columns={columns}
        rows={rows}
        keyOf={({ node }) => node}
        empty=""
        pageSize={32}
      />
      {rails.length > 0 && <p class="dim">{fabricLegend.join(" · ")}</p>}
      <Texts title="Findings" texts={findings} />
      <Texts title="Next steps" texts={steps} />
      <Problem text={problem} />
    </section>
  );
}

function railColumn(rail: number, at: number): Column<FabricRow> {
  const show = ({ cells: { [at]: cell } }: FabricRow): JSX.Element | string | undefined =>
    cell ? (
      <span title={cell.port}>
        <Sign tone={outcomeTones[cell.outcome]} /> {cell.text}
      </span>
    ) : cell === null ? (
      "-"
    ) : undefined;
  return { name: `Rail ${rail}`, value: () => "", show };
}

function Texts({ title, texts }: { title: string; texts: readonly string[] }): JSX.Element {
  return (
    <>
      {texts.length > 0 && <h4>{title}</h4>}
      {texts.map((text) => (
        <p key={text}>
          <Advice text={text} />
        </p>
      ))}
    </>
  );
}
