import { ErrorCode } from '../../../../protocol/errors.ts'
import {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from '../../../../protocol/schema/create-partitions.ts'
import {
  CreateTopicsRequest,
  CreateTopicsResponse,
} from '../../../../protocol/schema/create-topics.ts'
import {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../../../protocol/schema/delete-topics.ts'
import { counted, listed } from '../../../../util/format.ts'
import { summarizer, topicOf } from './sentence.ts'

interface Result {
  readonly errorCode: number
  readonly errorMessage: string | null
}

/** Collects the error messages for rejected topics. */
const messagesOf = (results: readonly Result[] = []): string[] =>
  results.flatMap(({ errorCode, errorMessage }) =>
    errorCode === ErrorCode.NONE || errorMessage === null ? [] : errorMessage,
  )

const create = summarizer(CreateTopicsRequest, CreateTopicsResponse, ({ request, response }) => {
  const topics = request.topics.map(({ name, numPartitions }) =>
    numPartitions > 0 ? `${name} with ${counted(numPartitions, 'partition')}` : name,
  )
  const verb = request.validateOnly ? 'validates the creation of' : 'creates'
  return { action: `${verb} ${listed(topics)}`, causes: messagesOf(response?.topics) }
})

const remove = summarizer(
  DeleteTopicsRequest,
  DeleteTopicsResponse,
  ({ request, response, background }) => {
    const names = request.topics.map(({ name, topicId }) => topicOf(background, name, topicId))
    const action = `deletes topic ${listed([...names, ...request.topicNames])}`
    return { action, causes: messagesOf(response?.responses) }
  },
)

const grow = summarizer(
  CreatePartitionsRequest,
  CreatePartitionsResponse,
  ({ request, response }) => {
    const topics = request.topics.map(
      ({ name, count }) => `${name} to ${counted(count, 'partition')}`,
    )
    return { action: `expands ${listed(topics)}`, causes: messagesOf(response?.results) }
  },
)

export const topicSummarizers = [create, remove, grow]
