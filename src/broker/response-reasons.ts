// Takes the reasons of an admin request from its response, because the controller that decides it can be on another node.

import type { MetadataImage } from '../metadata/image.ts'
import { topicNameFault } from '../metadata/topic-name.ts'
import type { Handler, RequestContext } from '../network/handler.ts'
import { addReason, addRejection, MAX_REJECTIONS } from '../network/rejections.ts'
import { ErrorCode } from '../protocol/errors.ts'
import {
  missingPartition,
  otherReason,
  type RejectionReason,
  unknownTopicId,
} from '../protocol/rejection.ts'
import {
  type FailedPart,
  failedParts,
  hasError,
  partitionIn,
  topicNameIn,
} from '../protocol/response-errors.ts'
import { isPromise } from '../util/is-promise.ts'
import { controllerReason } from './controller-reasons.ts'

/** Records a reason for each error in a handler's responses. It reads every response, so it suits only infrequent APIs. */
export function withResponseReasons(inner: Handler, metadata: MetadataImage): Handler {
  const record = <R>(context: RequestContext, request: unknown, response: R): R => {
    if (typeof response !== 'object' || response === null || !hasError(response)) return response
    for (const part of failedParts(response, {})) {
      if (context.rejections?.length === MAX_REJECTIONS) break
      const reason = controllerReason(context.apiKey, request, part)
      if (reason !== undefined) addReason(context, part.errorCode as ErrorCode, reason)
      else addResponseReason(context, metadata, part)
    }
    return response
  }
  return {
    ...inner,
    handle: (context, request) => {
      const response = inner.handle(context, request)
      if (!isPromise(response)) return record(context, request, response)
      return response.then((settled) => record(context, request, settled))
    },
  }
}

/** Records the reason for one error of a response, unless the handler has recorded one. */
export function addResponseReason(
  context: RequestContext,
  metadata: MetadataImage,
  part: FailedPart & { readonly errorCode: number },
): void {
  const { errorCode: code, errorMessage: message } = part
  const topic =
    topicNameIn(part) ?? metadata.topicsById.get(part.topicId ?? '')?.name ?? part.topicId
  const partition = partitionIn(part)
  const key = part.groupId ?? part.transactionalId ?? part.key ?? part.resourceName
  const isExplained = context.rejections?.some(
    (each) =>
      each.code === code &&
      each.reason !== undefined &&
      (each.reason.kind === 'not-authorized' ||
        ((each.topic ?? topic) === topic &&
          (each.key ?? key) === key &&
          (each.partition ?? partition) === partition)),
  )
  if (isExplained) return
  addRejection(
    context,
    { code, message, reason: topicReason(metadata, part) },
    { topic, partition, key },
  )
}

/** Returns undefined if the error has another cause, or if the metadata does not confirm it. */
function topicReason(metadata: MetadataImage, part: FailedPart): RejectionReason | undefined {
  const { errorCode, errorMessage, topicId } = part
  const name = part.name ?? part.topic ?? part.topicName ?? part.resourceName
  if (errorCode === ErrorCode.INVALID_TOPIC_EXCEPTION && !errorMessage) {
    return otherReason(topicNameFault(name ?? '') ?? 'the name collides with that of another topic')
  }
  const { UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode
  if (errorCode !== UNKNOWN_TOPIC_ID && errorCode !== UNKNOWN_TOPIC_OR_PARTITION) return undefined
  const isById = topicId !== undefined && (name === undefined || errorCode === UNKNOWN_TOPIC_ID)
  const known = isById ? metadata.topicsById.get(topicId) : metadata.topicsByName.get(name ?? '')
  if (isById && known === undefined) return unknownTopicId(topicId)
  const partition = partitionIn(part) ?? 0
  return known?.partitions.has(partition)
    ? undefined
    : missingPartition(name ?? '', partition, known)
}
