// Finds the error codes of a decoded response, at any depth.

/** The fields of requests and responses that describe a failure. */
export interface FailedPart {
  readonly errorCode?: number
  readonly partitionErrorCode?: number
  readonly acknowledgeErrorCode?: number
  readonly errorMessage?: string | null
  readonly producerId?: number
  readonly producerEpoch?: number
  readonly index?: number
  readonly partition?: number
  readonly partitionId?: number
  readonly partitionIndex?: number
  readonly name?: string | null
  readonly topic?: string
  readonly topicName?: string
  readonly resourceName?: string
  readonly topicId?: string
  readonly groupId?: string
  readonly transactionalId?: string | null
  readonly v3AndBelowTransactionalId?: string
  readonly key?: string
  readonly keyType?: number
  readonly validateOnly?: boolean
}

/** Whether a response has an error code. It allocates nothing. */
export function hasError(response: object): boolean {
  const { errorCode, partitionErrorCode, acknowledgeErrorCode } = response as FailedPart
  if (errorCode || partitionErrorCode || acknowledgeErrorCode) return true
  for (const name in response) {
    const value: unknown = response[name as keyof object]
    if (isStructArray(value) && value.some(hasError)) return true
  }
  return false
}

const isStructArray = (value: unknown): value is readonly object[] =>
  Array.isArray(value) && typeof value[0] === 'object' && !ArrayBuffer.isView(value[0])

/** Yields each error in `errorCode`, with the fields of its structure and of those around it. */
export function* failedParts(
  part: FailedPart,
  outer: FailedPart,
): Iterable<FailedPart & { readonly errorCode: number }> {
  const fields = { ...outer, ...part }
  const codes = [part.errorCode, part.partitionErrorCode, part.acknowledgeErrorCode]
  for (const errorCode of codes) if (errorCode) yield { ...fields, errorCode }
  if (codes.some(Boolean)) return
  for (const inner of Object.values(part).filter(isStructArray).flat()) {
    if (hasError(inner)) yield* failedParts(inner, fields)
  }
}

export const topicNameIn = (part: FailedPart): string | undefined =>
  part.name || part.topic || part.topicName || undefined

export const partitionIn = (part: FailedPart): number | undefined =>
  part.index ?? part.partitionIndex ?? part.partition ?? part.partitionId
