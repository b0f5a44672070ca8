import {
  hasValue,
  inventoryAttributes,
  inventoryFlag,
  inventoryGroupText,
  inventoryNodesText,
  inventoryTitles,
  signs,
} from "@ringrift/presentation/internal";
import type { InventoryGroup } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { link, view } from "../address.ts";
import { DownloadButton } from "../download-button.tsx";
import { counted } from "../words.ts";

/** The filter values that select a group's nodes, the most specific first. */
export function inventoryKeys({ attribute, values }: InventoryGroup): string[] {
  return [...(values.length > 1 ? ["mixed"] : []), ...values].map((value) => `${attribute}=${value}`);
}

export function Inventory(props: { groups: readonly InventoryGroup[]; problem: string }): JSX.Element {
  const { groups, problem } = props;
  const { query } = view.value;
  // Two groups of the same size differ, although neither is a minority.
  const alike = Map.groupBy(groups.filter(hasValue), ({ attribute, model }) => attribute + model);
  const differs = (group: InventoryGroup): unknown =>
    inventoryFlag(group) || (group.attribute !== "model" && alike.get(group.attribute + group.model)?.[1]);
  const differing = inventoryAttributes.filter((name) =>
    groups.some((group) => group.attribute === name && differs(group)),
  );
  const titles = differing.map((name) => inventoryTitles[name]).join(", ");
  return (
    <details class="card fold inventory">
      <summary>
        <h2>Inventory</h2>
        <span class="warning">{problem || (titles && `${signs.warning} Differences: ${titles}`)}</span>
      </summary>
      <div class="attributes">
        {inventoryAttributes.map((name) => (
          <section key={name}>
            <h3 class="dim">{inventoryTitles[name]}</h3>
            {groups
              .filter(({ attribute }) => attribute === name)
              .map((group) => (
                <p key={inventoryGroupText(group)}>
                  <a href={link(["nodes"], { ...query, inventory: inventoryKeys(group)[0] ?? "" })}>
                    {inventoryGroupText(group)}
                  </a>{" "}
                  <b class="state">{counted(group.nodes.length, "node")}</b>{" "}
                  <span class="state warning">
                    {inventoryFlag(group) && `${signs.warning} ${inventoryFlag(group)}`}
                  </span>
                  <small class="dim">{inventoryNodesText(group, true)}</small>
                </p>
              ))}
          </section>
        ))}
      </div>
      <DownloadButton path="v1/gpus.csv" name="gpus.csv" label="Download GPU list (CSV)" />
    </details>
  );
}
