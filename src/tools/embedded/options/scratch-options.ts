import { silentLogger } from '../../../env/logger.ts'
import { withoutPlacement } from './placement.ts'
import type { BrokerOptions } from './start-options.ts'

/** Settings that depend on the listeners, which a scratch broker replaces. */
const SECURITY_SETTING = /^(listener|sasl|ssl|security|authorizer|principal)\./

/** Returns the options of a temporary in-memory broker. It has no users, so clients cannot read its data. */
export function scratchOptions(
  asVersion: BrokerOptions['asVersion'],
  settings: Iterable<readonly [string, string]>,
) {
  return {
    config: withoutPlacement([...settings].filter(([name]) => !SECURITY_SETTING.test(name))),
    ...(asVersion !== undefined && { asVersion }),
    port: 0,
    users: {},
    consolePort: false as const,
    memoryBytes: Number.MAX_SAFE_INTEGER,
    logger: silentLogger,
  }
}
