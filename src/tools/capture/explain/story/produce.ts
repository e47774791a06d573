import { ErrorCode } from '../../../../protocol/errors.ts'
import {
  ListOffsetsRequest,
  ListOffsetsResponse,
} from '../../../../protocol/schema/list-offsets.ts'
import { MetadataRequest, MetadataResponse } from '../../../../protocol/schema/metadata.ts'
import { ProduceRequest, ProduceResponse } from '../../../../protocol/schema/produce.ts'
import { partitionName } from '../../../../protocol/topic-partition.ts'
import { counted, listed, plural } from '../../../../util/format.ts'
import { SPECIAL_TIMESTAMPS } from '../meaning.ts'
import { countRecords } from './record-counts.ts'
import { describeFailures, summarizer, topicOf } from './sentence.ts'

const ACKS: Readonly<Record<number, string>> = {
  0: 'with acks=0',
  1: 'with acks=1',
}
const EARLIEST_TIME = 0n

const produce = summarizer(ProduceRequest, ProduceResponse, (decoded) => {
  const { request, response, exchange, background } = decoded
  const writes = request.topicData.flatMap(({ name, topicId, partitionData }) =>
    partitionData.map(({ index, records }) => ({
      partitionName: partitionName({ topic: topicOf(background, name, topicId), partition: index }),
      count: countRecords(records).all,
    })),
  )
  const count = writes.reduce((sum, each) => sum + each.count, 0)
  // The count is unknown if a large request was truncated.
  const what = count === 0 ? 'records' : counted(count, 'record')
  const partitionNames = listed(writes.map(({ partitionName }) => partitionName))
  const within =
    request.transactionalId === null ? '' : ` in transaction ${request.transactionalId}`
  const acks = ACKS[request.acks] ?? 'with acks=all'
  const action = `produces ${what} to ${partitionNames}${within}`
  if (request.acks === 0 && exchange.outcome === 'silent') {
    return { action: `${action} ${acks}`, result: 'no response expected', tone: 'quiet' }
  }
  if (response === undefined) return { action: `${action} ${acks}` }
  if (request.acks === 0) {
    const causes = [
      'With acks=0, a broker must not respond. The client can mistake this for its next response.',
    ]
    return { action: `${action} ${acks}`, result: 'unexpected response', tone: 'bad', causes }
  }
  const results = response.responses.flatMap(({ name, topicId, partitionResponses }) =>
    partitionResponses.map((each) => ({
      ...each,
      name: partitionName({ topic: topicOf(background, name, topicId), partition: each.index }),
    })),
  )
  if (results.length === 0) return { action }
  const failure = describeFailures(results)
  if (failure !== undefined) {
    const messages = results.flatMap(({ errorMessage }) => errorMessage ?? [])
    return { action, ...failure, causes: [...messages, ...failure.causes] }
  }
  const [first] = results
  const result =
    results.length > 1
      ? `appended to ${counted(results.length, 'partition')}`
      : `appended ${count > 1 ? 'starting at' : 'at'} offset ${first!.baseOffset}`
  return { action, result, tone: 'good' }
})

const listOffsets = summarizer(ListOffsetsRequest, ListOffsetsResponse, ({ request, response }) => {
  const wanted = request.topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex, timestamp }) => ({
      partitionName: partitionName({ topic: name, partition: partitionIndex }),
      timestamp,
    })),
  )
  const [first] = wanted
  const time = first?.timestamp ?? EARLIEST_TIME
  const what = SPECIAL_TIMESTAMPS.get(Number(time)) ?? `the first offset at or after ${dated(time)}`
  const action = `looks up ${what} in ${listed(wanted.map(({ partitionName }) => partitionName))}`
  const found = response?.topics.flatMap(({ name, partitions }) =>
    partitions.map((each) => ({
      name: partitionName({ topic: name, partition: each.partitionIndex }),
      ...each,
    })),
  )
  if (found === undefined) return { action }
  const failure = describeFailures(found)
  if (failure !== undefined) return { action, ...failure }
  const result =
    found.length === 1
      ? offsetText(found[0]!.offset)
      : listed(found.map(({ name, offset }) => `${offsetText(offset)} in ${name}`))
  return { action, result, tone: 'good' }
})

const offsetText = (offset: number): string =>
  offset < 0 ? 'no record at or after that time' : `offset ${offset}`

function dated(ms: bigint): string {
  const date = new Date(Number(ms))
  return Number.isNaN(date.getTime()) ? String(ms) : date.toISOString()
}

const metadata = summarizer(
  MetadataRequest,
  MetadataResponse,
  ({ request, response, background }) => {
    const { topics } = request
    const names = topics?.map(({ name, topicId }) => topicOf(background, name, topicId)) ?? []
    const action =
      topics === null
        ? 'requests metadata for all topics'
        : names.length === 0
          ? 'requests the broker list'
          : `requests metadata for ${listed(names)}`
    if (response === undefined) return { action }
    const failure = describeFailures(
      response.topics.flatMap(({ name, topicId, errorCode, partitions }) => {
        const topic = topicOf(background, name, topicId)
        const failed = partitions
          .filter((each) => each.errorCode !== ErrorCode.NONE)
          .map((each) => ({
            name: partitionName({ topic, partition: each.partitionIndex }),
            errorCode: each.errorCode,
          }))
        return [{ name: topic, errorCode }, ...failed]
      }),
    )
    if (failure !== undefined) return { action, ...failure }
    if (response.errorCode !== ErrorCode.NONE) return { action }
    const brokers = counted(response.brokers.length, 'broker')
    if (names.length === 0) {
      const count = topics === null ? ` and ${counted(response.topics.length, 'topic')}` : ''
      return { action, result: `${brokers}${count}`, tone: 'good' }
    }
    const leaders = response.topics.map(({ name, partitions }) => {
      const ids = [...new Set(partitions.map(({ leaderId }) => leaderId))].sort((a, b) => a - b)
      const leaders = `${plural(ids.length, 'broker')} ${listed(ids.map(String))}`
      return `${name} has ${counted(partitions.length, 'partition')} (led by ${leaders})`
    })
    return { action, result: listed(leaders), tone: 'good' }
  },
)

export const recordSummarizers = [produce, listOffsets, metadata]
