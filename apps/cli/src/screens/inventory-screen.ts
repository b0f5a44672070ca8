import {
  inventoryAttributes,
  inventoryFlag,
  inventoryGroupText,
  inventoryNodesText,
  inventoryTitles,
} from "@ringrift/presentation/internal";
import type { InventoryGroup } from "@ringrift/protocol/internal";
import { signed, table } from "./table.ts";

/** The screen of `ringrift nodes --by`: one table per attribute. */
export function inventoryScreen(groups: readonly InventoryGroup[], isShort: boolean): string {
  const tables = inventoryAttributes.flatMap((name) => {
    const rows = groups
      .filter(({ attribute }) => attribute === name)
      .map((group) => [
        inventoryGroupText(group),
        String(group.nodes.length),
        inventoryFlag(group) && signed("warning", inventoryFlag(group)),
        inventoryNodesText(group, isShort),
      ]);
    return rows.length === 0 ? [] : table([inventoryTitles[name].toUpperCase(), "COUNT", "", "NODES"], rows);
  });
  return tables.join("\n\n") || "No agents to group.";
}
