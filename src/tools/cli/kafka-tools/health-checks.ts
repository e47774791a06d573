import { pause, systemClock } from '../../../env/time/clock.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { ApiVersionsRequest, ApiVersionsResponse } from '../../../protocol/schema/api-versions.ts'
import { CONNECTION_OPTIONS, ignored, single, ToolError } from './options.ts'
import type { Tool } from './tool.ts'

const VERSION = 4
const NAMES = new Map(Object.entries(ApiKey).map(([name, key]) => [key as number, name]))

/** `kafka-broker-api-versions.sh` */
export const apiVersionsTool: Tool = {
  options: CONNECTION_OPTIONS,
  async run(call) {
    const { brokers } = await call.kafka(0)
    for (const { nodeId, host, port, rack } of brokers.addresses) {
      const { apiKeys } = await brokers
        .broker(nodeId)
        .send(ApiVersionsRequest, ApiVersionsResponse, VERSION, {
          clientSoftwareName: 'samsa',
          clientSoftwareVersion: '1',
        })
      const lines = apiKeys
        .toSorted((a, b) => a.apiKey - b.apiKey)
        .map(({ apiKey, minVersion, maxVersion }) => {
          const range = minVersion === maxVersion ? minVersion : `${minVersion} to ${maxVersion}`
          return `\t${NAMES.get(apiKey)}(${apiKey}): ${range} [usable: ${maxVersion}]`
        })
      call.print(`${host}:${port} (id: ${nodeId} rack: ${rack} isFenced: false) -> (`)
      call.print(lines.join(',\n'))
      call.print(')')
    }
  },
}

const POLL_MS = 100

/** `cub kafka-ready -b HOST:PORT BROKERS SECONDS`, from Confluent's images. */
export const kafkaReadyTool: Tool = {
  options: {
    'bootstrap-server': single('HOST:PORT', 'Brokers to connect to', 'b', 'bootstrap_broker_list'),
    'command-config': single('FILE', 'Client properties file', 'c', 'config'),
    security: { ...ignored('PROTOCOL'), aliases: ['s'] },
  },
  hasArguments: true,
  async run({ options, kafka }) {
    const [minBrokers, seconds] = options.args.map(Number)
    if (!minBrokers || !seconds) {
      throw new ToolError('usage: cub kafka-ready -b HOST:PORT BROKERS SECONDS')
    }
    const deadlineMs = systemClock.monotonicMs() + seconds * 1000
    const { brokers } = await kafka(seconds * 1000)
    for (;;) {
      await brokers.topics([])
      const found = brokers.addresses.length
      if (found >= minBrokers) return
      if (systemClock.monotonicMs() >= deadlineMs) {
        throw new ToolError(`Expected ${minBrokers} brokers but found only ${found}.`)
      }
      await pause(systemClock, POLL_MS)
    }
  },
}
