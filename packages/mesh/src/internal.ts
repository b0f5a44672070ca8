// For RingRift packages only. These names can change in any version.

export { registeredAddress } from "./backend/backend-file.ts";
export type { ElectorStore, StoreChange, StoreContent } from "./backend/store.ts";
