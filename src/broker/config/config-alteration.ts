import {
  type ApiError,
  apiError,
  duplicates,
  NO_ERROR,
  toApiError,
} from '../../controller/api-error.ts'
import { ConfigResourceType } from '../../metadata/config/resource.ts'
import { ErrorCode, errorText, KafkaError } from '../../protocol/errors.ts'
import {
  AclOperation,
  type Authorizer,
  CLUSTER_NAME,
  ResourceType,
  type Subject,
  THIS_NODE,
} from '../../security/authorizer.ts'
import type { ForwardingServices } from '../cluster/forwarding.ts'
import type { DynamicBrokerConfig } from './dynamic-broker-config.ts'

export interface ConfigAlterationServices extends ForwardingServices {
  readonly config: DynamicBrokerConfig
  readonly authorizer: Authorizer
}

/** A resource in an AlterConfigs or IncrementalAlterConfigs request. */
export interface AlteredResource {
  readonly resourceType: number
  readonly resourceName: string
  readonly configs: readonly { readonly name: string; readonly value: string | null }[]
}

/** The result for one resource. */
export interface AlterResult extends ApiError {
  readonly resourceType: number
  readonly resourceName: string
}

const DUPLICATE_RESOURCE = apiError(
  ErrorCode.INVALID_REQUEST,
  'Each resource must appear at most once.',
)
/** The result for a resource that is missing from the controller's response. */
const MISSING_RESULT: ApiError = { errorCode: ErrorCode.UNKNOWN_SERVER_ERROR, errorMessage: null }

const keyOf = ({ resourceType, resourceName }: Omit<AlteredResource, 'configs'>): string =>
  `${resourceType} ${resourceName}`

/**
 * Validates each resource locally, forwards the remaining ones to the controller, and returns the
 * results in request order (Kafka's `ConfigAdminManager`).
 *
 * @param check throws if a resource is invalid; returns true if it needs no forwarding
 * @param send forwards resources to the controller
 */
export async function alterConfigsOf<R extends AlteredResource>(
  resources: readonly R[],
  check: (resource: R) => boolean,
  send: (resources: R[]) => Promise<{ readonly responses: readonly AlterResult[] }>,
): Promise<AlterResult[]> {
  const repeated = duplicates(resources, keyOf)
  const results = new Map<string, ApiError>()
  for (const resource of resources) {
    const key = keyOf(resource)
    const result = repeated.has(key) ? DUPLICATE_RESOURCE : localResult(() => check(resource))
    if (result) results.set(key, result)
  }
  const remaining = resources.filter((resource) => !results.has(keyOf(resource)))
  if (remaining.length > 0) {
    const { responses } = await send(remaining).catch((error) => {
      // A timeout keeps the local results, which may already have taken effect.
      const result = toApiError(error)
      if (result.errorCode !== ErrorCode.REQUEST_TIMED_OUT) throw error
      return { responses: remaining.map((resource) => ({ ...resource, ...result })) }
    })
    for (const { errorCode, errorMessage, ...resource } of responses) {
      results.set(keyOf(resource), { errorCode, errorMessage })
    }
  }
  return resources.map((resource) => {
    const { resourceType, resourceName } = resource
    return { ...(results.get(keyOf(resource)) ?? MISSING_RESULT), resourceType, resourceName }
  })
}

function localResult(check: () => boolean): ApiError | undefined {
  try {
    return check() ? NO_ERROR : undefined
  } catch (error) {
    return toApiError(error)
  }
}

/** @throws KafkaError INVALID_REQUEST for a duplicate config key or a missing value */
export function requireValues(
  { configs }: AlteredResource,
  needsValue: (index: number) => boolean = () => true,
): void {
  if (duplicates(configs, ({ name }) => name).size > 0) {
    throw new KafkaError(ErrorCode.INVALID_REQUEST, 'Error due to duplicate config keys')
  }
  const missing = configs.filter(({ value }, index) => value === null && needsValue(index))
  if (missing.length === 0) return
  const names = missing.map(({ name }) => name).join(', ')
  throw new KafkaError(ErrorCode.INVALID_REQUEST, `Null value not supported for : ${names}`)
}

/** @throws KafkaError INVALID_REQUEST if `name` is not this node's id */
export function requireThisNode(name: string, nodeId: number, mismatchMessage: string): void {
  if (!/^[+-]?\d+$/.test(name)) {
    const message = `Node id must be an integer, but it is: ${name}`
    throw new KafkaError(ErrorCode.INVALID_REQUEST, message)
  }
  if (Number(name) !== nodeId) throw new KafkaError(ErrorCode.INVALID_REQUEST, mismatchMessage)
}

/**
 * Validates the proposed configs of a BROKER resource.
 *
 * @throws KafkaError INVALID_REQUEST if this broker could not run with them
 */
export function requireBrokerSettings(
  config: DynamicBrokerConfig,
  { principal }: Subject,
  resourceName: string,
  settings: () => ReadonlyMap<string, string>,
): void {
  const { nodeId } = config.current
  if (resourceName !== '') {
    const message = `Unexpected broker id, expected ${nodeId}, but received ${resourceName}`
    requireThisNode(resourceName, nodeId, message)
  }
  config.validate(settings(), resourceName !== '', principal === THIS_NODE)
}

/**
 * @throws KafkaError INVALID_REQUEST for a resource type whose configs are not stored in the
 * metadata log
 */
export function requireStoredType(resourceType: number): void {
  const { TOPIC, CLIENT_METRICS, GROUP } = ConfigResourceType
  if (resourceType === TOPIC || resourceType === CLIENT_METRICS || resourceType === GROUP) return
  throw new KafkaError(ErrorCode.INVALID_REQUEST, `Unknown resource type ${resourceType}`)
}

/**
 * @param isLocal whether the broker checks the resource itself, before any forwarding
 * @throws KafkaError …_AUTHORIZATION_FAILED
 */
export function requireAlterConfigs(
  authorizer: Authorizer,
  subject: Subject,
  { resourceType, resourceName }: AlteredResource,
  isLocal = resourceType === ConfigResourceType.BROKER_LOGGER,
): void {
  const [type, name, code] = aclResourceOf(resourceType, resourceName)
  if (authorizer.isAllowed(subject, AclOperation.ALTER_CONFIGS, type, name)) return
  // Kafka sends no message for resources that the broker handles locally.
  throw new KafkaError(code, isLocal ? undefined : errorText(code))
}

/** Returns the ACL resource that protects a config resource, and the error code for denied access. */
export function aclResourceOf(
  type: number,
  name: string,
): readonly [ResourceType, string, ErrorCode] {
  switch (type) {
    case ConfigResourceType.TOPIC:
      return [ResourceType.TOPIC, name, ErrorCode.TOPIC_AUTHORIZATION_FAILED]
    case ConfigResourceType.GROUP:
      return [ResourceType.GROUP, name, ErrorCode.GROUP_AUTHORIZATION_FAILED]
    default:
      return [ResourceType.CLUSTER, CLUSTER_NAME, ErrorCode.CLUSTER_AUTHORIZATION_FAILED]
  }
}
