import { type ApiError, apiError, duplicates, toApiError } from '../../controller/api-error.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode } from '../../protocol/errors.ts'
import {
  CreatePartitionsRequest,
  CreatePartitionsResponse,
} from '../../protocol/schema/create-partitions.ts'
import { AclOperation, type Authorizer, ResourceType } from '../../security/authorizer.ts'
import { type ForwardingServices, forward } from '../cluster/forwarding.ts'

export interface CreatePartitionsServices extends ForwardingServices {
  readonly authorizer: Authorizer
}

const DUPLICATE = apiError(ErrorCode.INVALID_REQUEST, 'Duplicate topic name.')
const FORBIDDEN: ApiError = { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, errorMessage: null }

/** Adds partitions to topics (Kafka's `ControllerApis.createPartitions`). */
export const createPartitions = (services: CreatePartitionsServices): Handler =>
  handler(CreatePartitionsRequest, CreatePartitionsResponse, {
    handle: async (context, request) => {
      const repeated = duplicates(request.topics, ({ name }) => name)
      const errors = new Map<string, ApiError>()
      for (const { name } of request.topics) {
        if (repeated.has(name)) {
          errors.set(name, DUPLICATE)
        } else if (
          !services.authorizer.isAllowed(context, AclOperation.ALTER, ResourceType.TOPIC, name)
        ) {
          errors.set(name, FORBIDDEN)
        }
      }
      const topics = request.topics.filter(({ name }) => !errors.has(name))
      const refused = [...errors].map(([name, error]) => ({ name, ...error }))
      if (topics.length === 0) return { results: refused }
      const forwarded = { ...request, topics }
      const { apiVersion } = context
      const response = await forward(
        services,
        'CreatePartitions',
        apiVersion,
        forwarded,
        context,
        request.timeoutMs,
      )
      return { ...response, results: [...refused, ...response.results] }
    },
    refuse: ({ topics }, error) => ({
      results: topics.map(({ name }) => ({ name, ...toApiError(error) })),
    }),
  })
