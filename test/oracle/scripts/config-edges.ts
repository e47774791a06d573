import { createTopic } from '../../support/requests/fixtures.ts'
import { type Alteration, type Change, ConfigClient } from '../configs/alteration.ts'
import { comparable } from '../configs/differences.ts'
import { RESOURCES, TOPIC_NAME } from '../configs/generator.ts'
import type { Script } from '../support/script.ts'

const CASES: readonly (readonly [resource: string, change: Change, before?: string])[] = [
  ['client metrics', ['APPEND', 'metrics', 'a']],
  ['client metrics', ['SET', 'match', 'client_id=']],
  ['client metrics', ['SET', 'match', 'client_id=(?i)a']],
  ['group', ['SUBTRACT', 'streams.rack.aware.assignment.tags', 'a']],
  ['group', ['SET', 'share.auto.offset.reset', 'by_duration:PT1H-1M']],
  ['group', ['SET', 'share.auto.offset.reset', 'by_duration:P106751991167301D']],
  ['topic', ['APPEND', 'cleanup.policy', 'compact,']],
  ['topic', ['SUBTRACT', 'cleanup.policy', 'delete'], 'delete,delete'],
  ['topic', ['SET', 'leader.replication.throttled.replicas', '*,']],
  ['topic', ['SET', 'min.cleanable.dirty.ratio', 'nan']],
  ['broker', ['SET', 'log.remote.copy.lag.ms', '604800000']],
  ['broker', ['SET', 'log.remote.copy.lag.ms', '604800001']],
  ['broker', ['SET', 'log.cleanup.policy', 'delete,delete']],
  ['broker', ['SET', 'listener.name.plaintext.max.connections', '0']],
  ['broker', ['SET', 'max.connections.per.ip.overrides', '127.0.0.1/8:1']],
]

/** A sample of the alterations that soak/configs.soak.test.ts generates. */
export const configEdges: Script = {
  name: 'config-edges',
  async run(t) {
    await createTopic(t, TOPIC_NAME)
    const client = new ConfigClient(t)
    for (const [resource, change, before] of CASES) {
      const alteration: Alteration = {
        resource: RESOURCES[resource]!,
        changes: [change],
        validateOnly: resource === 'broker',
        ...(before !== undefined && { before: ['SET', change[1], before] }),
      }
      const body = { ...comparable(alteration, await client.run(alteration)) }
      t.record(`${resource}: ${change.join(' ')}`, {
        kind: 'response',
        body,
        bytes: Buffer.alloc(0),
      })
    }
  },
}
