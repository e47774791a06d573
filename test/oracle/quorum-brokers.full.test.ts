// @tools kafka
// @weight 2
// @timeout 600

import { join } from 'node:path'
import { t } from '#tap'
import { ApiKey } from '../../src/protocol/api-keys.ts'
import { ZERO_UUID } from '../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../src/protocol/errors.ts'
import {
  installApacheKafka,
  missingForApacheKafka,
  startApacheKafka,
} from '../support/apache-kafka/apache-kafka.ts'
import { NodeProcesses } from '../support/node-processes.ts'
import { freePort } from '../support/ports.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'
import { WireClient } from '../support/wire-client.ts'

const missing = missingForApacheKafka()
const BROKER = 11
const TOPIC = 2

interface ResponseBody {
  readonly topics?: readonly { readonly errorCode: number }[]
  readonly results?: readonly { readonly errorCode: number }[]
  readonly responses?: readonly { readonly errorCode: number }[]
}

t.test(
  'an Apache Kafka broker gets its topics from three samsa controllers',
  { skip: missing && `needs ${missing}` },
  async (t) => {
    installApacheKafka()
    const directory = temporaryDirectory(t)
    const controllers = await NodeProcesses.in(directory, t, { roles: 'controller' })
    await controllers.startAll()
    const port = await freePort()
    const kafka = await startApacheKafka({
      directory: join(directory, 'kafka'),
      port,
      heap: '400m',
      properties: {
        'process.roles': 'broker',
        'node.id': BROKER,
        listeners: `PLAINTEXT://127.0.0.1:${port}`,
        'controller.quorum.voters': controllers.voters,
      },
    })
    t.teardown(() => kafka.stop('SIGKILL'))
    const client = new WireClient('127.0.0.1', port)
    t.teardown(() => client.close())
    const request = async (apiKey: number, version: number, body: object): Promise<number> => {
      const response = await client.send(apiKey, version, body, { timeoutMs: 30_000 })
      if (response.kind !== 'response') throw new Error(`no response: ${response.kind}`)
      const { topics, results, responses } = response.body as ResponseBody
      return (topics ?? results ?? responses)![0]!.errorCode
    }
    const isCreated = async (name: string): Promise<boolean> => {
      const code = await request(ApiKey.CreateTopics, 7, {
        topics: [{ name, numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] }],
        timeoutMs: 20_000,
        validateOnly: false,
      })
      // The response to an earlier attempt may have been lost when the controller was killed.
      return code === ErrorCode.NONE || code === ErrorCode.TOPIC_ALREADY_EXISTS
    }
    const hasLeaders = async (name: string): Promise<boolean> =>
      (await request(ApiKey.Metadata, 12, { topics: [{ name }] })) === ErrorCode.NONE

    // The broker opens its port before it is registered.
    await until(() => isCreated('first'), 'the broker to register')
    await until(() => hasLeaders('first'), 'the topic to have leaders')
    const grown = { name: 'first', count: 3, assignments: null }
    const more = { topics: [grown], timeoutMs: 20_000, validateOnly: false }
    t.equal(await request(ApiKey.CreatePartitions, 3, more), ErrorCode.NONE)
    const configs = [{ name: 'retention.ms', configOperation: 0, value: '1000000' }]
    const resource = { resourceType: TOPIC, resourceName: 'first', configs }
    const change = { resources: [resource], validateOnly: false }
    t.equal(await request(ApiKey.IncrementalAlterConfigs, 1, change), ErrorCode.NONE)

    const active = await controllers.activeSince(1)
    await controllers.kill(active.id)
    await controllers.activeSince(active.epoch + 1)
    await until(() => isCreated('second'), 'the next controller')
    await until(() => hasLeaders('second'), 'the topic to have leaders')
    const deletion = { topics: [{ name: 'first', topicId: ZERO_UUID }], timeoutMs: 20_000 }
    t.equal(await request(ApiKey.DeleteTopics, 6, deletion), ErrorCode.NONE)
  },
)
