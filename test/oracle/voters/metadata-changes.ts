import { setTimeout } from 'node:timers/promises'
import type { MetadataRecord } from '../../../src/metadata/record.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ZERO_UUID } from '../../../src/protocol/codec/index.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import type { Teardown } from '../../support/teardown.ts'
import { type RequestOutcome, WireClient } from '../../support/wire-client.ts'

const TOPIC = 2
/** The pause between a client's changes, which leaves CPU time for the nodes. */
const PAUSE_MS = 20
const PARTITIONS = 2
const MORE_PARTITIONS = 3
/** The request timeout. */
const TIMEOUT_MS = 30_000

/**
 * `unknown` means that the response was lost or is inconclusive, such as TOPIC_ALREADY_EXISTS. Brokers
 * retry forwarded requests, and the first attempt may have succeeded.
 */
export type Outcome = 'done' | 'refused' | 'unknown'

/** A requested change. `changeId` uniquely identifies its record in the metadata log. */
export interface Change {
  readonly changeId: string
  readonly outcome: Outcome
}

interface Errors {
  readonly topics?: readonly { readonly errorCode: number }[]
  readonly results?: readonly { readonly errorCode: number }[]
  readonly responses?: readonly { readonly errorCode: number }[]
}

/** Clients that continuously create, alter and delete their own topics through a broker. */
export class MetadataChanges {
  readonly changes: Change[] = []
  readonly #clients: Promise<void>[]
  #isStopped = false

  constructor(t: Teardown, port: number, clients: number) {
    t.teardown(() => this.stop())
    this.#clients = Array.from({ length: clients }, (_, index) => this.#run(port, index))
  }

  /** Stops the clients, and waits for their last responses. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#clients)
  }

  async #run(port: number, index: number): Promise<void> {
    const client = new WireClient('127.0.0.1', port)
    for (let number = 0; !this.#isStopped; number++)
      await this.#runTopicLifecycle(client, `${index}-${number}`)
    client.close()
  }

  /** Creates, expands, configures and deletes one topic. */
  async #runTopicLifecycle(client: WireClient, name: string): Promise<void> {
    const applyChange = async (changeId: string, apiKey: number, version: number, body: object) => {
      const outcome = await outcomeOf(client, apiKey, version, body)
      this.changes.push({ changeId, outcome })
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
    await applyChange(`topic ${wrong.name}`, ApiKey.CreateTopics, 7, { topics: [wrong], ...common })
    const right = { ...topic, configs: [] }
    await applyChange(`topic ${name}`, ApiKey.CreateTopics, 7, { topics: [right], ...common })
    const more = { name, count: MORE_PARTITIONS, assignments: null }
    const grown = { topics: [more], ...common }
    await applyChange(`partition ${name}-${PARTITIONS}`, ApiKey.CreatePartitions, 3, grown)
    const configs = [{ name: 'retention.ms', configOperation: 0, value: '1000000' }]
    const resources = [{ resourceType: TOPIC, resourceName: name, configs }]
    const configured = { resources, validateOnly: false }
    await applyChange(`config ${name}`, ApiKey.IncrementalAlterConfigs, 1, configured)
    const deletion = { topics: [{ name, topicId: ZERO_UUID }], timeoutMs: TIMEOUT_MS }
    await applyChange(`delete ${name}`, ApiKey.DeleteTopics, 6, deletion)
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
  const closed = (): RequestOutcome => ({ kind: 'closed' })
  const response = await client.send(apiKey, version, body, options).catch(closed)
  if (response.kind !== 'response') return 'unknown'
  const { topics, results, responses } = response.body as Errors
  const { errorCode } = (topics ?? results ?? responses)![0]!
  if (errorCode === ErrorCode.NONE) return 'done'
  return REFUSED.includes(errorCode) ? 'refused' : 'unknown'
}

/** Counts how often each change occurs in the log, by change id. */
export function countChanges(records: Iterable<MetadataRecord>): Map<string, number> {
  const names = new Map<string, string>()
  const counts = new Map<string, number>()
  const count = (changeId: string) => counts.set(changeId, (counts.get(changeId) ?? 0) + 1)
  for (const { type, data } of records) {
    if (type === 'TopicRecord') {
      names.set(data.topicId, data.name)
      count(`topic ${data.name}`)
    } else if (type === 'PartitionRecord') {
      count(`partition ${names.get(data.topicId)}-${data.partitionId}`)
    } else if (type === 'RemoveTopicRecord') count(`delete ${names.get(data.topicId)}`)
    else if (type === 'ConfigRecord' && data.resourceType === TOPIC) {
      count(`config ${data.resourceName}`)
    }
  }
  return counts
}
