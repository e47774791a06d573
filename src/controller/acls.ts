import { randomUuid } from '../env/random.ts'
import type { Acl } from '../metadata/acl-index.ts'
import type { NewRecord } from '../metadata/record.ts'
import { recordVersions } from '../metadata/record-versions.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { explained } from '../protocol/rejection.ts'
import type { CreateAclsRequest, CreateAclsResponse } from '../protocol/schema/create-acls.ts'
import type { DeleteAclsRequest, DeleteAclsResponse } from '../protocol/schema/delete-acls.ts'
import { aclName } from '../security/acl/acl-codes.ts'
import { type AclFilter, findAcls } from '../security/acl/acl-filter.ts'
import { parseSubnet } from '../security/acl/subnet.ts'
import { CLUSTER_NAME, ResourceType } from '../security/authorizer.ts'
import { type ApiError, apiError, NO_ERROR, toApiError } from './api-error.ts'
import {
  type Decision,
  type DecisionContext,
  MAX_RECORDS_PER_USER_OP,
  requireBounded,
} from './decision.ts'

type NewAcl = Omit<Acl, 'id'>

const CREATED = apiError(ErrorCode.NONE, '')
const CODES = ['resourceType', 'patternType', 'operation', 'permissionType'] as const
/** Code names that are valid only in ACL filters. */
const FILTER_ONLY_NAMES: readonly string[] = ['ANY', 'MATCH']

/**
 * Creates ACLs, skipping those that already exist (Kafka's `AclControlManager.createAcls`).
 *
 * @throws KafkaError UNKNOWN_SERVER_ERROR if a creation uses a filter-only code
 */
export function createAcls(
  { image, random }: DecisionContext,
  { creations }: CreateAclsRequest,
): Decision<CreateAclsResponse> {
  const { acls, aclIndex } = image.security
  const requested = creations.map(({ resourcePatternType: patternType, ...rest }) => ({
    ...rest,
    patternType,
  }))
  if (
    requested.some((acl) =>
      CODES.some((kind) => FILTER_ONLY_NAMES.includes(aclName(kind, acl[kind]))),
    )
  ) {
    throw explained(ErrorCode.UNKNOWN_SERVER_ERROR, 'ANY and MATCH are valid only in filters')
  }
  const added = new Map<string, NewRecord>()
  const results = requested.map((acl): ApiError => {
    const problem = validateAcl(acl)
    if (problem !== undefined) return apiError(ErrorCode.INVALID_REQUEST, problem)
    const hostError = validateHost(acl.host, recordVersions(image.features).cidrAcls)
    if (hostError !== undefined) return hostError
    const text = JSON.stringify(acl)
    if (added.has(text) || aclIndex.has(acl)) return CREATED
    let id = randomUuid(random)
    while (acls.has(id)) id = randomUuid(random)
    added.set(text, { type: 'AccessControlEntryRecord', version: 0, data: { id, ...acl } })
    return CREATED
  })
  const records = [...added.values()]
  try {
    requireBounded(records)
  } catch (error) {
    const failure = toApiError(error)
    const response = { results: results.map((each) => (each === CREATED ? failure : each)) }
    return { records: [], response }
  }
  return { records, response: { results } }
}

/** Returns Kafka's error message if the ACL is invalid. */
function validateAcl(acl: NewAcl): string | undefined {
  const { resourceType, resourceName, principal } = acl
  if (resourceType === ResourceType.CLUSTER && resourceName !== CLUSTER_NAME) {
    return `The only valid name for the CLUSTER resource is ${CLUSTER_NAME}`
  }
  if (resourceName === '') return 'Invalid empty resource name'
  const unknown = CODES.find((kind) => aclName(kind, acl[kind]) === 'UNKNOWN')
  if (unknown !== undefined) return `Invalid ${unknown} UNKNOWN`
  if (principal.includes(':')) return undefined
  return (
    `Could not parse principal from \`${principal}\` ` +
    '(no colon is present separating the principal type from the principal name)'
  )
}

function validateHost(host: string, supportsSubnets: boolean): ApiError | undefined {
  const { INVALID_REQUEST, UNSUPPORTED_VERSION } = ErrorCode
  if (host === '') return apiError(INVALID_REQUEST, 'Host pattern cannot be null or empty')
  if (!host.includes('/')) return undefined
  if (!supportsSubnets) {
    const message = 'CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher.'
    return apiError(UNSUPPORTED_VERSION, message)
  }
  const subnet = parseSubnet(host)
  if (typeof subnet !== 'string') return undefined
  return apiError(INVALID_REQUEST, `Invalid CIDR notation '${host}': ${subnet}`)
}

const UNKNOWN_PATTERN = apiError(ErrorCode.INVALID_REQUEST, 'Unknown patternFilter.')
const UNKNOWN_ENTRY = apiError(ErrorCode.INVALID_REQUEST, 'Unknown entryFilter.')
const TOO_MANY = `Cannot remove more than ${MAX_RECORDS_PER_USER_OP} acls in a single delete operation.`

/**
 * Deletes the ACLs that match any filter (Kafka's `AclControlManager.deleteAcls`).
 *
 * @throws KafkaError INVALID_REQUEST if too many ACLs match
 */
export function deleteAcls(
  { image }: DecisionContext,
  { filters }: DeleteAclsRequest,
): Decision<DeleteAclsResponse> {
  const removed = new Set<string>()
  const filterResults = filters.map((filter) => {
    const error = validateFilter(filter)
    if (error) return { ...error, matchingAcls: [] }
    const matching = findAcls(image.security, filter)
    for (const { id } of matching) removed.add(id)
    return { ...NO_ERROR, matchingAcls: matching.map(matchingAcl) }
  })
  if (removed.size > MAX_RECORDS_PER_USER_OP)
    throw new KafkaError(ErrorCode.INVALID_REQUEST, TOO_MANY)
  const records = [...removed].map((id) => ({
    type: 'RemoveAccessControlEntryRecord' as const,
    version: 0,
    data: { id },
  }))
  return { records, response: { filterResults } }
}

function validateFilter(filter: AclFilter): typeof NO_ERROR | undefined {
  const isUnknown = (kind: Parameters<typeof aclName>[0], code: number): boolean =>
    aclName(kind, code) === 'UNKNOWN'
  const { resourceTypeFilter, patternTypeFilter, operation, permissionType } = filter
  if (
    isUnknown('resourceType', resourceTypeFilter) ||
    isUnknown('patternType', patternTypeFilter)
  ) {
    return UNKNOWN_PATTERN
  }
  if (isUnknown('operation', operation) || isUnknown('permissionType', permissionType)) {
    return UNKNOWN_ENTRY
  }
  return undefined
}

const matchingAcl = ({ id: _, ...acl }: Acl) => ({ ...NO_ERROR, ...acl })
