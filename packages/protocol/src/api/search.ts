import { z } from "zod";
import type { Shape } from "../shape.ts";
import { answer } from "./answer.ts";

const hit = z.object({ text: z.string(), detail: z.string(), link: z.string(), isExact: z.boolean() });
export interface SearchHit extends Shape<typeof hit> {}

export const searchResultsSchema = answer("LiveSearch", "ringrift.live-search/1", {
  hits: z.array(hit).describe("Exact matches first."),
  truncated: z.boolean(),
  incomplete: z.boolean().describe("Whether part of the job history could not be searched."),
});
export interface SearchResults extends Shape<typeof searchResultsSchema> {}
