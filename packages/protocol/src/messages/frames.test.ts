import { expect, it } from "vitest";
import { z } from "zod";
import { frameSchemas } from "./frames.ts";
import { leaderViewSchema } from "./whole-view.ts";

it.each(Object.entries({ ...frameSchemas, view: leaderViewSchema }))(
  "%s accepts unknown fields at every depth, so that later versions can add them",
  (_type, schema) => {
    const accepted = JSON.stringify(z.toJSONSchema(schema, { io: "input", unrepresentable: "any" }));
    expect(accepted).not.toContain('"additionalProperties":false');
  },
);
