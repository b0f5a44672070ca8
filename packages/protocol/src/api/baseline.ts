// core: pure

/** The oldest release whose servers and agents this version works with: the first that speaks `oldestFrameVersion`. */
export const baselineVersion = "0.4.0";

/** Whether a release is older than {@link baselineVersion}. Null if the text is not a version number. */
export function isBeforeBaseline(version: string): boolean | null {
  const release = /^(\d{1,9}\.\d{1,9}\.\d{1,9})(?:[-+][\w.+-]{1,40})?$/.exec(version)?.[1];
  return release === undefined ? null : release.localeCompare(baselineVersion, "en", { numeric: true }) < 0;
}
