// @tools kafka
// @timeout 600

import { join } from 'node:path'
import { t } from '#tap'
import { ApiKey } from '../../src/protocol/api-keys.ts'
import { ErrorCode, errorName } from '../../src/protocol/errors.ts'
import { installApacheKafka, missingForApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { Cluster } from '../support/chaos/cluster.ts'
import { nodeName } from '../support/chaos/network.ts'
import { Timeline } from '../support/chaos/timeline.ts'
import { KeyType } from '../support/cluster/coordinator.ts'
import type { Body } from '../support/requests/session.ts'
import {
  initBody,
  type Producer,
  produceBody,
  producerOf,
  type Topic,
  transactionalBatch,
} from '../support/requests/transaction-requests.ts'
import { request } from '../support/samsa-command.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { until } from '../support/until.ts'

const missing = missingForApacheKafka()
const CONTROLLER = 1
const WITHIN_MS = 120_000

/** Sends a transactional producer's requests to specific nodes. */
class Requester {
  private readonly cluster: Cluster

  constructor(cluster: Cluster) {
    this.cluster = cluster
  }

  /** Retries the request until the response satisfies `isWanted`. */
  request(
    nodeId: number,
    [apiKey, version]: readonly [number, number],
    body: object,
    isWanted: (response: Body) => boolean = () => true,
  ): Promise<Body> {
    const attempt = async () => {
      const { port } = this.cluster.brokerAddress(nodeId)
      const response = await request(port, apiKey, version, body).catch(() => undefined)
      return response !== undefined && isWanted(response) ? response : undefined
    }
    return until(attempt, `node ${nodeId} to respond to API ${apiKey}`, WITHIN_MS)
  }

  /** Returns the coordinator of a transactional id, once it is a node other than `excluded`. */
  async coordinator(key: string, excluded?: number): Promise<number> {
    const body = { key, keyType: KeyType.TRANSACTION }
    const isFound = (response: Body) => isSuccess(response) && response.nodeId !== excluded
    return (await this.request(CONTROLLER, [ApiKey.FindCoordinator, 3], body, isFound)).nodeId
  }

  async producer(nodeId: number, id: string): Promise<Producer> {
    return producerOf(
      id,
      await this.request(nodeId, [ApiKey.InitProducerId, 5], initBody(id), isSuccess),
    )
  }

  /** Creates a topic whose only replica is on the given node. */
  async topicOn(nodeId: number): Promise<Topic> {
    const name = 'orders'
    const assignments = [{ partitionIndex: 0, brokerIds: [nodeId] }]
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }]
    await this.request(CONTROLLER, [ApiKey.CreateTopics, 7], { topics, timeoutMs: WITHIN_MS })
    const body = { topics: [{ name }], allowAutoTopicCreation: false }
    const hasLeader = ({ topics }: Body) => topics[0].partitions[0]?.leaderId === nodeId
    return (await this.request(nodeId, [ApiKey.Metadata, 12], body, hasLeader)).topics[0]
  }

  /** Produces and commits, and returns the error name of each response. */
  async transact(nodeId: number, topic: Topic, producer: Producer): Promise<string[]> {
    const { transactionalId } = producer
    const body = produceBody(12, topic, transactionalBatch(producer, 0), { transactionalId })
    const { responses } = await this.request(nodeId, [ApiKey.Produce, 12], body)
    const end = await this.request(nodeId, [ApiKey.EndTxn, 5], { ...producer, committed: true })
    return [responses[0].partitionResponses[0], end].map(({ errorCode }) => errorName(errorCode))
  }
}

const isSuccess = ({ errorCode }: Body): boolean => errorCode === ErrorCode.NONE

for (const name of ['samsa', 'Apache Kafka']) {
  const isApacheKafka = name !== 'samsa'
  t.test(
    `${name}: a deposed coordinator that is unaware of its successor uses its cached producers`,
    { skip: isApacheKafka && missing && `needs ${missing}` },
    async (t) => {
      if (isApacheKafka) installApacheKafka()
      const directory = temporaryDirectory(t)
      const cluster = new Cluster({
        seed: 1,
        roles: ['broker,controller', 'broker', 'broker'],
        directory,
        timeline: new Timeline(join(directory, 'timeline.txt')),
        isApacheKafka,
        onFailure: (error) => t.error(error),
      })
      t.teardown(() => cluster.close())
      await cluster.start()
      const requester = new Requester(cluster)
      await requester.request(
        CONTROLLER,
        [ApiKey.Metadata, 12],
        { topics: [] },
        ({ brokers }) => brokers.length === cluster.nodes.length,
      )
      // Each pair of ids maps to one of the two transaction state partitions, which have different
      // leaders.
      const [known, unknown] =
        (await requester.coordinator('a')) === CONTROLLER
          ? (['b', 'd'] as const)
          : (['a', 'c'] as const)
      const deposed = await requester.coordinator(known)
      const topic = await requester.topicOn(deposed)
      await requester.producer(deposed, known)

      cluster.network.block(nodeName(deposed), nodeName(CONTROLLER))
      const successor = await requester.coordinator(known, deposed)
      const errorsOf = async (id: string) =>
        requester.transact(deposed, topic, await requester.producer(successor, id))
      t.strictSame(await errorsOf(unknown), [
        'INVALID_PRODUCER_ID_MAPPING',
        'INVALID_PRODUCER_ID_MAPPING',
      ])
      t.strictSame(await errorsOf(known), ['INVALID_PRODUCER_EPOCH', 'PRODUCER_FENCED'])
    },
  )
}
