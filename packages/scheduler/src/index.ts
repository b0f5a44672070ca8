export { matchNodes } from "./node-matches.ts";
