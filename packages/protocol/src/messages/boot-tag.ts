// core: pure

export const unknownBoot = "unknown";

/** Short enough for a drain reason. */
export function bootTag(bootId: string | null | undefined): string {
  return bootId?.replaceAll(/\W/g, "").slice(-8) || unknownBoot;
}
