// The disturbances that affect only some batches of a write's requests in flight.

import { CLOSE_CONNECTION } from '../../../src/network/handler.ts'
import type { Exchange, Proceed } from '../../../src/network/interceptor.ts'
import type { ErrorName } from '../../../src/protocol/errors.ts'
import type { ProduceRequest, ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { refuse } from './disturbances.ts'
import type { Disturbance, DisturbedRun } from './disturbed-run.ts'

export const batchesIn = ({ request }: Exchange) =>
  (request as ProduceRequest).topicData[0]!.partitionData

/** Fails one partition of a Produce request, and serves the others. @param isApplied whether it is still appended */
export async function failPartition(
  exchange: Exchange,
  proceed: Proceed,
  partition: number,
  error: ErrorName,
  isApplied = false,
): Promise<ProduceResponse> {
  const request = exchange.request as ProduceRequest
  const partitionData = batchesIn(exchange).filter(({ index }) => isApplied || index !== partition)
  const topicData = [{ ...request.topicData[0]!, partitionData }]
  const served = partitionData.length > 0 ? await proceed({ ...request, topicData }) : undefined
  const results = served ? (served as ProduceResponse).responses[0]!.partitionResponses : []
  const refused = refuse(exchange, error) as ProduceResponse
  const [topic] = refused.responses
  const partitionResponses = topic!.partitionResponses.map(
    (each) => results.find(({ index }) => index === each.index && index !== partition) ?? each,
  )
  return { ...refused, responses: [{ ...topic!, partitionResponses }] }
}

/** Fails a random partition's batches, from a random one on. */
function failBatches(run: DisturbedRun, error: ErrorName, count: number, isFatal: boolean): void {
  const { cluster, topic } = run
  const partition = cluster.pick(topic.indexes)
  let skipped = cluster.random.int(cluster.pick([1, 6]))
  let remaining = count
  run.intercept((api, exchange, proceed) => {
    if (api !== 'Produce' || !batchesIn(exchange).some(({ index }) => index === partition))
      return undefined
    if (skipped-- > 0 || remaining-- <= 0) return undefined
    cluster.note(`a batch of partition ${partition} fails with ${error}`)
    if (isFatal) run.allowFailure(new RegExp(error))
    const isApplied = error === 'REQUEST_TIMED_OUT' && cluster.chance(0.5)
    return failPartition(exchange, proceed, partition, error, isApplied)
  })
}

const TEMPORARY = ['NOT_ENOUGH_REPLICAS', 'NOT_LEADER_OR_FOLLOWER', 'REQUEST_TIMED_OUT'] as const

export const PARTIAL_FAULTS: Readonly<Record<string, Disturbance>> = {
  'a partition fails briefly': (run) =>
    failBatches(run, run.cluster.pick(TEMPORARY), 1 + run.cluster.random.int(3), false),

  'a partition keeps failing': (run) =>
    failBatches(run, run.cluster.pick(TEMPORARY), Number.POSITIVE_INFINITY, true),

  'one batch of a partition is rejected': (run) => failBatches(run, 'POLICY_VIOLATION', 1, true),

  'all later responses are lost': (run) => {
    const { cluster } = run
    let answered = cluster.random.int(5)
    let applied = cluster.random.int(6)
    run.intercept((api, _, proceed) => {
      if (api !== 'Produce' || answered-- > 0) return undefined
      run.allowFailure(/unreachable/)
      const isApplied = applied-- > 0
      cluster.note(`the response to Produce is lost; applied: ${isApplied}`)
      return Promise.resolve(isApplied && proceed()).then(() => CLOSE_CONNECTION)
    })
  },
}
