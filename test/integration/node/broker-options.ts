import type { Disk } from '../../../src/env/disk/disk.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { systemNetwork } from '../../../src/env/net/node-network.ts'
import { systemRandom } from '../../../src/env/random.ts'
import { inlineExecutor } from '../../../src/env/threads/executor.ts'
import { systemClocks } from '../../../src/env/time/clock.ts'
import { nodeProperties } from '../../../src/node/node-properties.ts'
import type { ServerOptions } from '../../../src/node/shared-server.ts'

export const DIRECTORY = '/data'

/** Returns the options for a broker on a free port, with its data on `disk`. */
export function optionsOf(
  disk: Disk,
  properties: Record<string, string> = {},
  directory = DIRECTORY,
): ServerOptions {
  const defaults = nodeProperties(new Map(), {
    disk,
    directories: [directory],
    host: '127.0.0.1',
    port: 0,
  })
  return {
    properties: new Map([...defaults, ...Object.entries(properties)]),
    disk,
    network: systemNetwork,
    clocks: systemClocks,
    executor: inlineExecutor,
    random: systemRandom,
    logger: silentLogger,
    hostName: 'here.example',
    onFault: () => {},
  }
}
