import type {
  ControllerApi,
  ControllerRequest,
  ControllerResponse,
} from '../../controller/channel.ts'
import type { Handler, RequestContext } from '../../network/handler.ts'
import { apiName } from '../../protocol/api-keys.ts'
import { ErrorCode, errorText, KafkaError } from '../../protocol/errors.ts'
import { aclName } from '../../security/acl/acl-codes.ts'
import {
  AclOperation,
  type Authorizer,
  CLUSTER_NAME,
  ResourceType,
  type Subject,
} from '../../security/authorizer.ts'
import { type ForwardingServices, forward } from './forwarding.ts'

export interface ClusterAlterationServices extends ForwardingServices {
  readonly authorizer: Authorizer
}

/**
 * @param message the error message for the client, if Kafka sends one
 * @throws KafkaError CLUSTER_AUTHORIZATION_FAILED unless the subject may perform the operation on
 * the cluster
 */
export function requireClusterAccess(
  authorizer: Authorizer,
  subject: Subject,
  operation: AclOperation,
  message?: string,
): void {
  if (authorizer.isAllowed(subject, operation, ResourceType.CLUSTER, CLUSTER_NAME)) return
  throw new KafkaError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED, message)
}

/**
 * Authorizes a change to the quorum's voters.
 *
 * @throws KafkaError CLUSTER_AUTHORIZATION_FAILED
 */
export const requireVoterChanges = (authorizer: Authorizer, subject: Subject): void =>
  requireClusterAccess(
    authorizer,
    subject,
    AclOperation.ALTER,
    errorText(ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
  )

/**
 * Authorizes an inter-broker request.
 *
 * @throws KafkaError CLUSTER_AUTHORIZATION_FAILED
 */
export const requireBroker = (authorizer: Authorizer, subject: Subject): void =>
  requireClusterAccess(
    authorizer,
    subject,
    AclOperation.CLUSTER_ACTION,
    errorText(ErrorCode.CLUSTER_AUTHORIZATION_FAILED),
  )

/**
 * Like {@link requireClusterAccess}, with a message that names the missing permission (Kafka's
 * `AuthHelper.authorizeClusterOperation`).
 */
export function requireClusterOperation(
  authorizer: Authorizer,
  subject: Subject,
  operation: AclOperation,
): void {
  if (authorizer.isAllowed(subject, operation, ResourceType.CLUSTER, CLUSTER_NAME)) return
  const { apiKey, principal } = subject
  const request = apiKey === undefined ? '' : ` ${apiName(apiKey)}`
  throw new KafkaError(
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
    `Request${request} of ${principal} needs ${aclName('operation', operation)} permission.`,
  )
}

/** Restricts a handler to principals with CLUSTER_ACTION, that is, to cluster nodes. */
export function requiringClusterAction(authorizer: Authorizer, handler: Handler): Handler {
  return {
    ...handler,
    handle: (context, request) => {
      requireClusterOperation(authorizer, context, AclOperation.CLUSTER_ACTION)
      return handler.handle(context, request)
    },
  }
}

/**
 * Checks ALTER permission on the cluster and forwards the request to the active controller.
 *
 * @param timeoutMs how long the client waits for the operation to start
 * @throws KafkaError CLUSTER_AUTHORIZATION_FAILED, or as {@link forward}
 */
export async function alterCluster<A extends ControllerApi>(
  services: ClusterAlterationServices,
  api: A,
  request: ControllerRequest<A>,
  context: RequestContext,
  timeoutMs?: number,
): Promise<ControllerResponse<A>> {
  requireClusterOperation(services.authorizer, context, AclOperation.ALTER)
  return forward(services, api, context.apiVersion, request, context, timeoutMs)
}
