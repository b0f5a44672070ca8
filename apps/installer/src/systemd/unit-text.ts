// core: pure

export interface UnitHost {
  readonly systemdVersion: number;
  /** The commands belong to a global npm package. */
  readonly isNpm: boolean;
}

/** Adapts a shipped unit file to a host. */
export function unitText(shipped: string, { systemdVersion, isNpm }: UnitHost): string {
  // Before version 240, `char-*` covers only the drivers that are loaded when the unit starts, which blocks a later NVIDIA module.
  const text =
    systemdVersion < 240 && shipped.includes("\nDeviceAllow=char-*")
      ? shipped.replace(/^(?:DeviceAllow|DevicePolicy|ProtectClock)=.*\n/gm, "")
      : shipped;
  // SELinux labels npm's files `lib_t`. The first executable decides the domain of a service, and env is `bin_t`.
  return isNpm ? text.replace(/^ExecStart=(\S+)/m, "SyslogIdentifier=$1\nExecStart=/usr/bin/env $1") : text;
}

/** True if two unit files differ at most in their comments. */
export function hasSameDirectives(one: string, other: string): boolean {
  const directives = (text: string): string => text.replace(/^#.*\n/gm, "");
  return directives(one) === directives(other);
}
