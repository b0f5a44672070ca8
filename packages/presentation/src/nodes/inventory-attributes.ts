// core: pure

/** The display name of each attribute by which nodes can be grouped and filtered. */
export const inventoryTitles = {
  model: "GPU model",
  driver: "Driver",
  vbios: "VBIOS",
  kernel: "Kernel",
  firmware: "Adapter firmware",
  agent: "Agent",
} as const;
export type InventoryAttribute = keyof typeof inventoryTitles;
export const inventoryAttributes = Object.keys(inventoryTitles) as readonly InventoryAttribute[];

export function gpuModelName(name: string): string {
  return name.replace(/^NVIDIA /, "");
}
