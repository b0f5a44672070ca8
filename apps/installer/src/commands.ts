export { down } from "./down.ts";
export { up } from "./up.ts";
