import { setTimeout } from 'node:timers/promises'
import type { MetadataRecord } from '../../../src/metadata/record.js'
import { ApiKey } from '../../../src/protocol/api-keys.js'
import { ZERO_UUID } from '../../../src/protocol/codec/index.js'
import { ErrorCode } from '../../../src/protocol/errors.js'
import type { Teardown } from '../../support/teardown.js'
import { type Answer, WireClient } from '../../support/wire-client.js'

const TOPIC = 2
/** Between two changes of one client, so that others have the processor too. */
const PAUSE_MS = 20
const PARTITIONS = 2
const MORE_PARTITIONS = 3
/** How long a client waits for an answer. */
const TIMEOUT_MS = 30_000

/**
 * `unknown`: the answer is lost, or says that it has been done already. Brokers send again what they
 * have no answer to, and the first time may have counted.
 */
export type Outcome = 'done' | 'refused' | 'unknown'

/** What a change leaves in the log, as words that are there only once. */
export interface Change {
  readonly mark: string
  readonly outcome: Outcome
}

interface Errors {
  readonly topics?: readonly { readonly errorCode: number }[]
  readonly results?: readonly { readonly errorCode: number }[]
  readonly responses?: readonly { readonly errorCode: number }[]
}

/** Clients who create, change and delete topics of their own all the time, by way of a broker. */
export class MetadataChanges {
  readonly changes: Change[] = []
  readonly #clients: Promise<void>[]
  #isOver = false

  constructor(t: Teardown, port: number, clients: number) {
    t.teardown(() => this.stop())
    this.#clients = Array.from({ length: clients }, (_, index) => this.#run(port, index))
  }

  /** Ends when the last ones have their answers. */
  async stop(): Promise<void> {
    this.#isOver = true
    await Promise.all(this.#clients)
  }

  async #run(port: number, index: number): Promise<void> {
    const client = new WireClient('127.0.0.1', port)
    for (let number = 0; !this.#isOver; number++) await this.#liveOf(client, `${index}-${number}`)
    client.close()
  }

  /** All that happens to one topic. */
  async #liveOf(client: WireClient, name: string): Promise<void> {
    const make = async (mark: string, apiKey: number, version: number, body: object) => {
      const outcome = await outcomeOf(client, apiKey, version, body)
      this.changes.push({ mark, outcome })
      await setTimeout(PAUSE_MS)
      return outcome
    }
    const common = { timeoutMs: TIMEOUT_MS, validateOnly: false }
    const topic = { name, numPartitions: PARTITIONS, replicationFactor: 1, assignments: [] }
    const wrong = {
      ...topic,
      name: `${name}-wrong`,
      configs: [{ name: 'retention.ms', value: '?' }],
    }
    await make(`topic ${wrong.name}`, ApiKey.CreateTopics, 7, { topics: [wrong], ...common })
    const right = { ...topic, configs: [] }
    await make(`topic ${name}`, ApiKey.CreateTopics, 7, { topics: [right], ...common })
    const more = { name, count: MORE_PARTITIONS, assignments: null }
    const grown = { topics: [more], ...common }
    await make(`partition ${name}-${PARTITIONS}`, ApiKey.CreatePartitions, 3, grown)
    const configs = [{ name: 'retention.ms', configOperation: 0, value: '1000000' }]
    const resources = [{ resourceType: TOPIC, resourceName: name, configs }]
    const configured = { resources, validateOnly: false }
    await make(`config ${name}`, ApiKey.IncrementalAlterConfigs, 1, configured)
    const deletion = { topics: [{ name, topicId: ZERO_UUID }], timeoutMs: TIMEOUT_MS }
    await make(`end ${name}`, ApiKey.DeleteTopics, 6, deletion)
  }
}

const REFUSED: readonly number[] = [ErrorCode.INVALID_CONFIG]

async function outcomeOf(
  client: WireClient,
  apiKey: number,
  version: number,
  body: object,
): Promise<Outcome> {
  const options = { timeoutMs: TIMEOUT_MS + 5000 }
  const closed = (): Answer => ({ kind: 'closed' })
  const response = await client.send(apiKey, version, body, options).catch(closed)
  if (response.kind !== 'response') return 'unknown'
  const { topics, results, responses } = response.body as Errors
  const { errorCode } = (topics ?? results ?? responses)![0]!
  if (errorCode === ErrorCode.NONE) return 'done'
  return REFUSED.includes(errorCode) ? 'refused' : 'unknown'
}

/** How often each change is in the log, by its mark. */
export function marksIn(records: Iterable<MetadataRecord>): Map<string, number> {
  const names = new Map<string, string>()
  const counts = new Map<string, number>()
  const count = (mark: string) => counts.set(mark, (counts.get(mark) ?? 0) + 1)
  for (const { type, data } of records) {
    if (type === 'TopicRecord') {
      names.set(data.topicId, data.name)
      count(`topic ${data.name}`)
    } else if (type === 'PartitionRecord') {
      count(`partition ${names.get(data.topicId)}-${data.partitionId}`)
    } else if (type === 'RemoveTopicRecord') count(`end ${names.get(data.topicId)}`)
    else if (type === 'ConfigRecord' && data.resourceType === TOPIC) {
      count(`config ${data.resourceName}`)
    }
  }
  return counts
}
