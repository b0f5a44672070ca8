export { checkConfig } from "./config-check.ts";
export { down } from "./down.ts";
export { up } from "./up.ts";
