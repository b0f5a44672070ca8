import { releases } from "../harness/releases/released.ts";
import { testRollingUpgrades } from "../harness/releases/rolling-upgrade.ts";

testRollingUpgrades(releases.slice(-1));
