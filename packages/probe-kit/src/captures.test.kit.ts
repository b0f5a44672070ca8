import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const fixtures = join(import.meta.dirname, "../../probes/fixtures");

/** Each synthetic fixture, and the third-party capture that replaces it in the conformance suite. */
const counterparts: Readonly<Record<string, string>> = {
  "xml/v10-sparse.xml": "nvidia-smi/xml/gtx-1070-ti.xml",
  "xml/v11-remapped-rows.xml": "nvidia-smi/xml/a10g.xml",
  "xml/v11-retired-pages.xml": "nvidia-smi/xml/tesla-t4.xml",
  "xml/v12-mig.xml": "nvidia-smi/xml/a100-sxm4-v12.xml",
  "xml/v13-consumer.xml": "nvidia-smi/xml/rtx-3080-v13.xml",
  "xml/v13-ecc-disabled.xml": "nvidia-smi/xml/rtx-4000-sff-ada-v13.xml",
  "xml/v13-mig.xml": "nvidia-smi/xml/h100-mig.xml",
  "kernel-log/gsp-timeout.log": "kernel-log/dmesg-xid-119.log",
  "infiniband-mixed.json": "infiniband-h100.json",
};

let thirdPartyDirectory: string | null = null;

/** Makes the test files that are imported afterwards read third-party captures. Throws if one is missing. */
export function useThirdPartyCaptures(directory: string): void {
  const missing = Object.values(counterparts).filter((file) => !existsSync(join(directory, file)));
  if (missing.length > 0)
    throw new Error(
      `Invalid CONFORMANCE_DATA: expected ${directory} to contain ${missing.join(", ")}. See packages/probes/fixtures/SOURCES.md.`,
    );
  thirdPartyDirectory = directory;
}

/** @param name A path relative to the fixtures directory. */
export function capturePath(name: string): string {
  const counterpart = counterparts[name];
  return thirdPartyDirectory === null || counterpart === undefined
    ? join(fixtures, name)
    : join(thirdPartyDirectory, counterpart);
}

export function readCapture(name: string): string {
  return readFileSync(capturePath(name), "utf8");
}

/** The names of all `nvidia-smi -q -x` documents, for `readCapture`. */
export function smiCaptureNames(): string[] {
  return readdirSync(join(fixtures, "xml")).map((name) => `xml/${name}`);
}

/** Selects an expected value that differs between a synthetic fixture and its counterpart. */
export function bySource<T>(values: { readonly synthetic: T; readonly thirdParty: T }): T {
  return thirdPartyDirectory === null ? values.synthetic : values.thirdParty;
}
