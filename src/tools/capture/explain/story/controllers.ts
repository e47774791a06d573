import { type ApiName, apiName } from '../../../../protocol/api-keys.ts'
import {
  AlterPartitionRequest,
  AlterPartitionResponse,
} from '../../../../protocol/schema/alter-partition.ts'
import {
  BeginQuorumEpochRequest,
  BeginQuorumEpochResponse,
} from '../../../../protocol/schema/begin-quorum-epoch.ts'
import { EnvelopeRequest, EnvelopeResponse } from '../../../../protocol/schema/envelope.ts'
import { VoteRequest, VoteResponse } from '../../../../protocol/schema/vote.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { listed } from '../../../../util/format.ts'
import { summarizer } from './sentence.ts'

const vote = summarizer(VoteRequest, VoteResponse, ({ request, response, exchange }) => {
  const ballot = request.topics[0]?.partitions[0]
  if (ballot === undefined) return { action: 'requests a vote' }
  const action = `requests a ${ballot.preVote ? 'pre-vote' : 'vote'} in epoch ${ballot.replicaEpoch}`
  const reply = response?.topics[0]?.partitions[0]
  if (reply === undefined || exchange.errors.length > 0) return { action }
  return reply.voteGranted
    ? { action, result: 'granted' }
    : { action, result: 'rejected', tone: 'warn' }
})

const beginQuorumEpoch = summarizer(
  BeginQuorumEpochRequest,
  BeginQuorumEpochResponse,
  ({ request }) => {
    const epoch = request.topics[0]?.partitions[0]?.leaderEpoch
    return {
      action: `announces that it leads the quorum${epoch === undefined ? '' : ` in epoch ${epoch}`}`,
    }
  },
)

const alterPartition = summarizer(
  AlterPartitionRequest,
  AlterPartitionResponse,
  ({ request, background, exchange }) => {
    const changes = request.topics.flatMap(({ topicId, partitions }) =>
      partitions.map(({ partitionIndex, newIsr, newIsrWithEpochs }) => {
        const isr = [...newIsr, ...newIsrWithEpochs.map(({ brokerId }) => brokerId)]
        return `the ISR [${isr.join(', ')}] for ${partitionName({ topic: background.topicName(topicId), partition: partitionIndex })}`
      }),
    )
    const action = `proposes ${listed(changes)}`
    // This error code reports a success: the change completed a reassignment that removed the leader.
    return exchange.errors.join() === 'NEW_LEADER_ELECTED'
      ? { action, result: 'accepted, and another broker now leads', tone: 'good' }
      : { action }
  },
)

/** Returns the API of the request in an Envelope, if it is readable. */
export const forwardedApi = ({ requestData }: EnvelopeRequest): ApiName | undefined =>
  requestData.length >= 2 ? apiName(requestData.readInt16BE()) : undefined

const envelope = summarizer(
  EnvelopeRequest,
  EnvelopeResponse,
  ({ request, response, exchange }) => ({
    action: `forwards a client's ${forwardedApi(request) ?? 'unknown'} request`,
    // The Envelope's error code does not show whether the forwarded request succeeded.
    result: response && exchange.errors.length === 0 ? 'the controller responded' : undefined,
  }),
)

export const controllerSummarizers = [vote, beginQuorumEpoch, alterPartition, envelope]
