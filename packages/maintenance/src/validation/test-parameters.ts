import { createHash } from "node:crypto";
import type { NcclConfig } from "../config/config-schema.ts";

/** Equal for equal settings. A digest, because the environment can be long or secret. */
export function parametersText({ args, env }: Pick<NcclConfig, "args" | "env">): string {
  const custom = [...args, ...Object.entries(env).sort()];
  const digest = createHash("sha256").update(JSON.stringify(custom)).digest("hex").slice(0, 8);
  return custom.length === 0 ? "default parameters" : `parameters ${digest}`;
}
