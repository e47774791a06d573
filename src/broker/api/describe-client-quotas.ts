import { toApiError } from '../../controller/api-error.ts'
import {
  clientQuotas,
  entityData,
  entityHashCode,
  type QuotaEntity,
  QuotaEntityType,
} from '../../metadata/client-quota.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { bucketsOfGrownMap, inHashOrder, javaHashCode } from '../../protocol/java/hash.ts'
import {
  DescribeClientQuotasRequest,
  DescribeClientQuotasResponse,
} from '../../protocol/schema/describe-client-quotas.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import { requireClusterAccess } from '../cluster/cluster-alteration.ts'

const { USER, CLIENT_ID, IP } = QuotaEntityType
const ENTITY_TYPES: readonly string[] = [USER, CLIENT_ID, IP]

/** The filter for one entity type: a name, null for the default entity, or any name. */
type NameFilter = string | null | typeof ANY
const ANY = Symbol('any name')

const MatchType = { EXACT: 0, DEFAULT: 1, SPECIFIED: 2 } as const

export interface DescribeClientQuotasServices {
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
}

/** Describes client quotas (Kafka's `ClientQuotasImage.describe`). */
export const describeClientQuotas = ({
  metadata,
  authorizer,
}: DescribeClientQuotasServices): Handler =>
  handler(DescribeClientQuotasRequest, DescribeClientQuotasResponse, {
    handle: (context, { components, strict }) => {
      requireClusterAccess(authorizer, context, AclOperation.DESCRIBE_CONFIGS)
      const filter = filterOf(components)
      const all = inTableOrder(clientQuotas(metadata.security).values(), (each) =>
        entityHashCode(each.entity),
      )
      const found = all.filter(
        ({ entity }) => !(strict && entity.size !== filter.size) && matches(entity, filter),
      )
      const entries = found.map(({ entity, quotas }) => ({
        entity: entityData(entity),
        values: inTableOrder(quotas, ([key]) => javaHashCode(key)).map(([key, value]) => ({
          key,
          value,
        })),
      }))
      return { errorCode: ErrorCode.NONE, errorMessage: '', entries }
    },
    refuse: (_, error) => ({ ...toApiError(error), entries: null }),
  })

/**
 * Reproduces Kafka's order: it collects changes in one hash map and copies them into an initially
 * empty one.
 */
function inTableOrder<Entry>(entries: Iterable<Entry>, hashOf: (entry: Entry) => number): Entry[] {
  const all = [...entries]
  const changes = inHashOrder(all, hashOf, bucketsOfGrownMap(all.length))
  return inHashOrder(changes, hashOf, bucketsOfGrownMap(all.length, 1))
}

function matches(entity: QuotaEntity, filter: ReadonlyMap<string, NameFilter>): boolean {
  return [...filter].every(
    ([type, name]) => entity.has(type) && (name === ANY || entity.get(type) === name),
  )
}

/** @throws KafkaError INVALID_REQUEST, or UNSUPPORTED_VERSION for an unknown entity type */
function filterOf(components: DescribeClientQuotasRequest['components']): Map<string, NameFilter> {
  const filter = new Map<string, NameFilter>()
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') throw invalid('Invalid empty entity type.')
    if (filter.has(entityType)) {
      throw invalid(`Entity type ${entityType} cannot appear more than once in the filter.`)
    }
    if (!ENTITY_TYPES.includes(entityType)) {
      throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, `Unsupported entity type ${entityType}`)
    }
    filter.set(entityType, nameFilterOf(matchType, match))
  }
  if (filter.has(IP) && filter.size > 1) {
    throw invalid(
      'Invalid entity filter component combination. IP filter component should not be used with ' +
        'user or clientId filter component.',
    )
  }
  return filter
}

function nameFilterOf(matchType: number, match: string | null): NameFilter {
  switch (matchType) {
    case MatchType.EXACT:
      if (match !== null) return match
      throw invalid('Request specified MATCH_TYPE_EXACT, but set match string to null.')
    case MatchType.DEFAULT:
      if (match === null) return null
      throw invalid('Request specified MATCH_TYPE_DEFAULT, but also specified a match string.')
    case MatchType.SPECIFIED:
      if (match === null) return ANY
      throw invalid('Request specified MATCH_TYPE_SPECIFIED, but also specified a match string.')
    default:
      throw invalid(`Unknown match type ${matchType}`)
  }
}

function invalid(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_REQUEST, message)
}
