// core: pure

export const alertResolutions = ["recovered", "repaired", "removed", "failed", "restarted", "ended"] as const;
export type AlertResolution = (typeof alertResolutions)[number];

export interface Resolution {
  readonly resolution: AlertResolution;
  readonly resolutionReason: string;
}

const taggedReason = new RegExp(`^\\[(${alertResolutions.join("|")})\\] `);

/** Whether the attempt that had the alert is over. */
export function isJobEnd(resolution: string | undefined): boolean {
  return resolution === "failed" || resolution === "restarted" || resolution === "ended";
}

export const plainRecovery: Resolution = {
  resolution: "recovered",
  resolutionReason: "The fault is no longer detected.",
};

/**
 * The `reason` of `ALERT_RESOLVED`. Released versions reject additional fields. They omit the reason for a recovery and
 * write a sentence for a removal, so the other cases start with the resolution in brackets.
 *
 * @param isImmediate The alert did not wait for a flapping fault to stay away, which an untagged reason implies.
 */
export function encodeResolution(
  { resolution, resolutionReason }: Resolution,
  isImmediate: boolean,
): string | undefined {
  if (resolution === "recovered" && resolutionReason === plainRecovery.resolutionReason) return undefined;
  const tag = resolution === "removed" && isImmediate ? "" : `[${resolution}] `;
  return (tag + resolutionReason).slice(0, 1000);
}

export function decodeResolution(reason: string | undefined): Resolution & { readonly isImmediate: boolean } {
  if (reason === undefined) return { ...plainRecovery, isImmediate: false };
  const [tag = "", resolution = "removed"] = taggedReason.exec(reason) ?? [];
  return {
    resolution: resolution as AlertResolution,
    resolutionReason: reason.slice(tag.length),
    isImmediate: tag === "",
  };
}
