import type { Logger } from '../env/logger.ts'
import { CLOSE_CONNECTION, type RequestContext } from '../network/handler.ts'
import { addReason } from '../network/rejections.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { otherReason } from '../protocol/rejection.ts'
import type { Authorizer } from '../security/authorizer.ts'

/** The `UNKNOWN` code of every ACL enum. Clients must not send it. */
const UNKNOWN = 0

/** An ACL binding or filter. */
type AclEntry = Readonly<Record<string, unknown>>

export interface AclRequestServices {
  readonly authorizer: Authorizer
  readonly logger: Logger
}

/**
 * Handles an ACL request if it is well-formed and an authorizer is configured. Apache Kafka fails
 * to parse a request with an `UNKNOWN` code and closes the connection.
 *
 * @param entries the bindings or filters in the request
 * @param disabled the error message to use if there is no authorizer
 * @throws KafkaError SECURITY_DISABLED, or any error from `handle`
 */
export function handleAclRequest<R>(
  { authorizer, logger }: AclRequestServices,
  context: RequestContext,
  entries: readonly AclEntry[],
  disabled: string,
  handle: () => R,
): R | typeof CLOSE_CONNECTION {
  for (const entry of entries) {
    const unknown = Object.keys(entry).find((field) => entry[field] === UNKNOWN)
    if (unknown === undefined) continue
    const reason = `ACL field ${unknown} is UNKNOWN`
    addReason(context, ErrorCode.INVALID_REQUEST, otherReason(reason))
    logger.warn(
      { connectionId: context.connectionId, reason },
      'Closing connection after an invalid request',
    )
    return CLOSE_CONNECTION
  }
  if (!authorizer.isEnabled) throw new KafkaError(ErrorCode.SECURITY_DISABLED, disabled)
  return handle()
}
