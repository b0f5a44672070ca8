import { signs } from "@ringrift/presentation/internal";
import type { JobRank } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { nodeLink } from "../address.ts";
import { counted } from "../words.ts";
import { nodesInOrder, shortName } from "./rank-order.ts";

/** More nodes have no room for numbers. */
const mostNumbered = 16;
/** Of more nodes, only those are shown in which a rank stands out. */
const mostNodes = 128;

/** Every rank at its place, node by node; only those that stand out have a colour and a sign. */
export function RankMap({ ranks }: { ranks: readonly JobRank[] }): JSX.Element {
  const all = nodesInOrder(ranks);
  const nodes =
    all.length <= mostNodes ? all : all.filter(([, own]) => own.some(({ tone }) => tone !== "ok"));
  const isSmall = nodes.length > mostNumbered;
  const more = all.length - nodes.length;
  return (
    <>
      <div class={isSmall ? "ranks small" : "ranks"}>
        {nodes.slice(0, mostNodes).map(([node, own]) => {
          const odd = own.filter(({ tone }) => tone !== "ok");
          const label = `${node}: ${counted(own.length, "rank")}, ${odd.length} anomalous`;
          return (
            <div key={node} class={odd[0]?.tone ?? ""}>
              {!isSmall || odd.length > 0 ? (
                <a href={nodeLink(node)} title={node} aria-label={isSmall ? label : node}>
                  {shortName(node)}
                </a>
              ) : (
                <span title={node}>{shortName(node)}</span>
              )}
              {own.map(({ rank, pid, tone }) => (
                <i key={pid} class={tone} aria-hidden={isSmall}>
                  {tone === "ok" ? "" : signs[tone]}
                  {isSmall ? "" : ` ${rank ?? ""}`}
                </i>
              ))}
            </div>
          );
        })}
      </div>
      {more > 0 && (
        <p class="dim">No anomalous ranks on {counted(more, nodes.length === 0 ? "node" : "other node")}.</p>
      )}
    </>
  );
}
