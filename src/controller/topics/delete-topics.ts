import type { NewRecord } from '../../metadata/record.ts'
import type { TopicImage } from '../../metadata/topic.ts'
import { ZERO_UUID } from '../../protocol/codec/index.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import type {
  DeleteTopicsRequest,
  DeleteTopicsResponse,
} from '../../protocol/schema/delete-topics.ts'
import { type ApiError, apiError, duplicates, errorOf } from '../api-error.ts'
import type { Decision, DecisionContext } from '../decision.ts'

type TopicResponse = DeleteTopicsResponse['responses'][number]
type Respond = (name: string | null, topicId: string, error: ApiError) => void

interface TopicReferences {
  readonly names: readonly string[]
  readonly ids: readonly string[]
}

const UNKNOWN_NAME = apiError(
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  'This server does not host this topic-partition.',
)
const UNKNOWN_ID = apiError(ErrorCode.UNKNOWN_TOPIC_ID, 'This server does not host this topic ID.')

/** Deletes topics by name or, since version 6, by id (Kafka's `ControllerApis.deleteTopics`). */
export function deleteTopics(
  { image, config, mutations }: DecisionContext,
  request: DeleteTopicsRequest,
  version: number,
): Decision<DeleteTopicsResponse> {
  const requested = request.topics.length > 0 ? request.topics : byName(request.topicNames)
  if (!config.get('delete.topic.enable')) {
    const disabled = version < 3 ? DISABLED_BEFORE_V3 : DISABLED
    const responses = requested.map(({ name, topicId }) => topicResponse(name, topicId, disabled))
    return { records: [], response: { responses } }
  }
  const responses: TopicResponse[] = []
  const respond: Respond = (name, topicId, error) =>
    responses.push(topicResponse(name, topicId, error))
  const references = namesAndIds(requested, respond)
  const records: NewRecord[] = []
  for (const { id, name, partitions } of findTopics(image, references, respond)) {
    const error = errorOf(() => mutations?.change(partitions.size))
    if (error.errorCode === ErrorCode.NONE) {
      records.push({ type: 'RemoveTopicRecord', version: 0, data: { topicId: id } })
    }
    respond(name, id, error)
  }
  return { records, response: { responses } }
}

/** Separates names from ids, and rejects the entries that have both or neither. */
function namesAndIds(requested: DeleteTopicsRequest['topics'], reject: Respond): TopicReferences {
  const names: string[] = []
  const ids: string[] = []
  for (const { name, topicId } of requested) {
    const hasId = topicId !== ZERO_UUID
    if (name !== null && hasId) reject(name, topicId, BOTH)
    else if (name !== null) names.push(name)
    else if (hasId) ids.push(topicId)
    else reject(null, ZERO_UUID, NEITHER)
  }
  return { names, ids }
}

/** Returns the existing topics that are requested exactly once, and rejects the others. */
function findTopics(
  image: DecisionContext['image'],
  { names, ids }: TopicReferences,
  reject: Respond,
): TopicImage[] {
  const repeatedNames = duplicates(names, (name) => name)
  const repeatedIds = duplicates(ids, (id) => id)
  for (const name of repeatedNames) reject(name, ZERO_UUID, DUPLICATE_NAME)
  for (const id of repeatedIds) reject(null, id, DUPLICATE_ID)
  const found = new Map<string, TopicImage>()
  for (const id of ids.filter((each) => !repeatedIds.has(each))) {
    const topic = image.topicsById.get(id)
    if (topic) found.set(id, topic)
    else reject(null, id, UNKNOWN_ID)
  }
  for (const name of names.filter((each) => !repeatedNames.has(each))) {
    const topic = image.topicsByName.get(name)
    if (!topic) {
      reject(name, ZERO_UUID, UNKNOWN_NAME)
    } else if (found.has(topic.id) || repeatedIds.has(topic.id)) {
      found.delete(topic.id)
      reject(name, topic.id, SUPPLIED_AS_ID)
    } else {
      found.set(topic.id, topic)
    }
  }
  return [...found.values()]
}

const invalidRequest = (message: string): ApiError => apiError(ErrorCode.INVALID_REQUEST, message)
const DUPLICATE_NAME = invalidRequest('Duplicate topic name.')
const DUPLICATE_ID = invalidRequest('Duplicate topic id.')
const NEITHER = invalidRequest('Neither topic name nor id were specified.')
const BOTH = invalidRequest('You may not specify both topic name and topic id.')
const SUPPLIED_AS_ID = invalidRequest(
  'The provided topic name maps to an ID that was already supplied.',
)
const DISABLED_BEFORE_V3 = invalidRequest('Topic deletion is disabled.')
const DISABLED = apiError(ErrorCode.TOPIC_DELETION_DISABLED, 'Topic deletion is disabled.')

function byName(names: readonly string[]): { name: string; topicId: string }[] {
  return names.map((name) => ({ name, topicId: ZERO_UUID }))
}

function topicResponse(name: string | null, topicId: string, error: ApiError): TopicResponse {
  return { name, topicId, ...error }
}
