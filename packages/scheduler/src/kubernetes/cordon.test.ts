import { expect, it } from "vitest";
import { cordon, metadataSchema, readCordon } from "./cordon.ts";

const at = "2026-12-22T21:30:00Z";
const later = "2026-12-23T08:00:00Z";
/** The `managedFields` entry of a cordon. */
const cordonedBy = (manager: string, time = at): object => ({
  manager,
  time,
  fieldsV1: { "f:spec": { "f:unschedulable": {} } },
});
const labelledBy = (manager: string): object => ({ manager, time: later, fieldsV1: { "f:metadata": {} } });
const own = (alert: string | null): object => {
  const order = { reason: "GPU 5 is lost", by: "anna", alert };
  return (cordon(metadataSchema.parse({ name: "gpu-1" }), order, at).body as { metadata: object }).metadata;
};
const read = (metadata: object): ReturnType<typeof readCordon> =>
  readCordon(metadataSchema.parse({ name: "gpu-1", ...metadata }));

it("our cordon records its alert, or the operator and reason", () => {
  const managedFields = [labelledBy("kubectl"), cordonedBy("ringrift")];
  const since = Date.parse(at) / 1000;
  expect(read({ ...own(null), managedFields })).toMatchObject({
    ...{ alert: null, by: "anna", reason: "GPU 5 is lost", since },
  });
  expect(read({ ...own("k3v9x2m4qa"), managedFields })).toMatchObject({
    ...{ alert: "k3v9x2m4qa", by: "", reason: "GPU 5 is lost", since },
  });
});

it.each([
  ["alone", {}, [cordonedBy("kubectl", later)], "kubectl"],
  [
    "beside our annotation, which an uncordon has left behind",
    own("k3v9x2m4qa"),
    [labelledBy("ringrift"), cordonedBy("kubectl", later)],
    "kubectl",
  ],
  ["together with us", own("k3v9x2m4qa"), [cordonedBy("ringrift"), cordonedBy("argocd", later)], "argocd"],
])("another manager's cordon is never taken for ours: %s", (_, metadata, managedFields, by) => {
  const since = Date.parse(later) / 1000;
  expect(read({ ...metadata, managedFields })).toMatchObject({ alert: null, by, reason: "", since });
});

it("a cordon without a writer, or with a time that cannot be read, is not ours and has no time", () => {
  expect(read(own("k3v9x2m4qa"))).toMatchObject({ alert: null, by: "", reason: "", since: null });
  expect(read({ managedFields: [cordonedBy("kubectl", "soon")] })).toMatchObject({ since: null });
});
