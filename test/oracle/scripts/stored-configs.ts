import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Session } from '../../support/requests/session.ts'
import type { Script } from '../support/script.ts'

const BROKER = 4
const [SET, DELETE] = [0, 1]
const NODE = '1'
const CLUSTER = ''

/** Entries that only the controller listener accepts. */
const UNUSABLE: readonly (readonly [resource: string, name: string, value: string])[] = [
  [NODE, 'max.connections.per.ip', 'many'],
  [NODE, 'log.cleaner.threads', '-1'],
  [NODE, 'listener.name.plaintext.max.connections', 'x'],
  [NODE, 'leader.replication.throttled.rate', 'fast'],
  [NODE, 'auto.create.topics.enable', 'false'],
  [NODE, 'ssl.keystore.type', 'PEM'],
  [CLUSTER, 'log.segment.bytes', 'large'],
  [CLUSTER, 'delete.topic.enable', 'false'],
  [CLUSTER, 'listener.name.plaintext.ssl.keystore.type', 'PEM'],
]

/** A node ignores a stored entry that a broker would have rejected, and applies the others. */
export const storedConfigs: Script = {
  name: 'stored-configs',
  isForController: true,
  async run(t) {
    for (const [index, [resource, name, value]] of UNUSABLE.entries()) {
      await alter(t, `${name}=${value}`, resource, [SET, name, value])
      const retention = `${1000 + index}`
      await alter(t, 'a valid change', resource, [SET, 'log.retention.ms', retention])
      const configurationKeys = ['log.retention.ms', name]
      const resources = [{ resourceType: BROKER, resourceName: resource, configurationKeys }]
      const body = { resources, includeSynonyms: true }
      await t.request(`with ${name}`, ApiKey.DescribeConfigs, 4, body, {
        unordered: true,
        until: ({ results }) =>
          results[0].configs.some((each: { value: string }) => each.value === retention),
      })
      await alter(t, `${name}, deleted`, resource, [DELETE, name, null])
    }
    await alter(t, 'a fraction of hours', CLUSTER, [SET, 'log.roll.hours', '1.5'])
    const topics = [
      { name: 'created', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
    ]
    const request = { topics, timeoutMs: 10_000, validateOnly: false }
    await t.request('with an invalid default', ApiKey.CreateTopics, 4, request)
  },
}

function alter(
  t: Session,
  label: string,
  resourceName: string,
  [configOperation, name, value]: readonly [number, string, string | null],
) {
  const configs = [{ configOperation, name, value }]
  const resources = [{ resourceType: BROKER, resourceName, configs }]
  return t.request(label, ApiKey.IncrementalAlterConfigs, 1, { resources, validateOnly: false })
}
